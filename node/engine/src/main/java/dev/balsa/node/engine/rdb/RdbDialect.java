package dev.balsa.node.engine.rdb;

import java.util.Locale;

/** The features that a reader of RDB files and DUMP payloads supports. The writer omits all others. */
public enum RdbDialect {
    /** Also Redis 7.2, and Valkey 7.2 and 8. */
    REDIS_7_0,
    /** Up to Redis 8.6. */
    REDIS_7_4,
    /** Everything that Balsa stores. */
    REDIS_8_8,
    VALKEY_9;

    /** The features that a dialect may lack, as named in log lines and INFO. */
    public static final String FIELD_TTLS = "field-ttls";

    public static final String STREAM_EXTENSIONS = "xnack-and-idmp";

    public static final String ARRAYS = "arrays";

    /** No dialect has them, because Redis stores them in a format of its own. */
    public static final String INDEXES = "search-indexes";

    public boolean hasFieldTtls() {
        return this != REDIS_7_0;
    }

    /** True if streams can have released entries and idempotent producers. */
    public boolean hasStreamExtensions() {
        return this == REDIS_8_8;
    }

    /** Returns its name in the configuration, such as {@code redis-7.0}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replaceFirst("_", "-").replace('_', '.');
    }
}
