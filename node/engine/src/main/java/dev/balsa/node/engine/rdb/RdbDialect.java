package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.module.ModuleType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The features that a reader of RDB files and DUMP payloads supports. The writer omits all others. */
public enum RdbDialect {
    /** Also Redis 7.2, and Valkey 7.2 and 8. */
    REDIS_7_0,
    /** Up to Redis 8.6. */
    REDIS_7_4,
    REDIS_8_8,
    VALKEY_9,
    /** Everything that Balsa stores. */
    BALSA;

    /** The features that a dialect may lack, as named in log lines and INFO. */
    public static final String FIELD_TTLS = "field-ttls";

    public static final String STREAM_EXTENSIONS = "xnack-and-idmp";

    /** No dialect has them, because Redis stores them in a format of its own. */
    public static final String INDEXES = "search-indexes";

    public boolean hasFieldTtls() {
        return this != REDIS_7_0;
    }

    /** True if streams can have released entries and idempotent producers. */
    public boolean hasStreamExtensions() {
        return this == REDIS_8_8 || this == BALSA;
    }

    /** Returns the name of the feature that the values of a type need and this dialect lacks, or null. */
    public @Nullable String lacks(ModuleType type) {
        if (this != BALSA && !type.hasRedisFormat()) {
            return type.label();
        }
        return this != BALSA && this != REDIS_8_8 && type.rdbType() == RdbFormat.TYPE_ARRAY ? "arrays" : null;
    }

    /** Returns its name in the configuration, such as {@code redis-7.0}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replaceFirst("_", "-").replace('_', '.');
    }
}
