package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.module.ModuleType;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Constants of the RDB format, as documented in Redis' rdb.h. */
final class RdbFormat {
    /**
     * The default version to write: the lowest that has all the basic types, so that redis-server 7.0 (which rejects
     * 11) and all later releases can load the file.
     */
    static final int VERSION = 10;

    /** The version that is written if hash fields have TTLs; Redis 7.4 and later read it. */
    static final int VERSION_FIELD_EXPIRY = 12;

    /** The version that is written if there are arrays, or streams with released entries or idempotent producers. */
    static final int VERSION_REDIS_8_8 = 14;

    /** From this version on, Redis replicates payloads whose checksum is 0. */
    static final int VERSION_HASH_TEMPLATES = 15;
    /** Valkey's version numbers start here. Its type numbers differ from Redis' from 22 on. */
    static final int VERSION_VALKEY = 80;

    static final int MAGIC_BYTES = 9;

    /** The header that Balsa 0.1 wrote under a locale with non-ASCII digits. The rest of such a snapshot is intact. */
    static final String MAGIC_LOST = "REDIS????";

    /** The version assumed for such a file: newer than any other, so that a checksum is required. */
    static final int VERSION_LOST = Integer.MAX_VALUE;

    static final int CHECKSUM_BYTES = 8;

    /** From this version on a file ends with a checksum. */
    static final int CHECKSUM_SINCE_VERSION = 5;

    /** The AUX field that holds the form hint for the next key ({@link ValueFormat#form}). */
    static final String NEXT_FIELD = "balsa-next";

    /** A header field of Balsa's files: values keep their written encoding, regardless of the limits. */
    static final String FORMS_FIELD = "balsa-forms";
    /** The AUX field with the definitions of the search indexes. */
    static final String INDEXES_FIELD = "balsa-indexes";

    static final int TYPE_STRING = 0;
    static final int TYPE_MODULE = ModuleType.RDB_MODULE;
    static final int TYPE_STREAM = 15;
    static final int TYPE_STREAM_2 = 19;
    static final int TYPE_STREAM_3 = 21;
    static final int TYPE_STREAM_4 = 26;
    static final int TYPE_STREAM_5 = 27;
    static final int TYPE_ARRAY = ModuleType.RDB_ARRAY;

    /** Valkey's type for a hash with field TTLs. */
    static final int TYPE_VALKEY_HASH = 22;

    /** All value types are below this number. */
    static final int OPCODE_MIN = 200;

    static final int OPCODE_HASH_TEMPLATE = 242;
    static final int OPCODE_KEY_METADATA = 243;
    static final int OPCODE_SLOT_INFO = 244;
    static final int OPCODE_FUNCTION2 = 245;
    static final int OPCODE_MODULE_AUX = 247;
    static final int OPCODE_IDLE = 248;
    static final int OPCODE_FREQ = 249;
    static final int OPCODE_AUX = 250;
    static final int OPCODE_RESIZE_DB = 251;
    static final int OPCODE_EXPIRE_MILLIS = 252;
    static final int OPCODE_EXPIRE_SECONDS = 253;
    static final int OPCODE_SELECT_DB = 254;
    static final int OPCODE_EOF = 255;

    static final int MODULE_EOF = 0;
    static final int MODULE_SIGNED = 1;
    static final int MODULE_UNSIGNED = 2;
    static final int MODULE_FLOAT = 3;
    static final int MODULE_DOUBLE = 4;
    static final int MODULE_STRING = 5;

    // The first byte of a length.
    static final int LENGTH_14_BITS = 0x40;
    static final int LENGTH_32_BITS = 0x80;
    static final int LENGTH_64_BITS = 0x81;
    static final int ENCODED = 0xc0;

    // The special string encodings, selected by the first byte of the length.
    static final int ENCODED_INT8 = 0;
    static final int ENCODED_INT16 = 1;
    static final int ENCODED_INT32 = 2;
    static final int ENCODED_LZF = 3;

    /** Longest string (Redis' proto-max-bulk-len). */
    static final int STRING_MAX_BYTES = 512 << 20;

    /** Shorter strings are not worth compressing. */
    static final int COMPRESS_MIN_BYTES = 21;

    private static final String[] TYPES = {
        "string",
        "list",
        "set",
        "zset",
        "hash",
        "zset (version 2)",
        "module (version 1)",
        "module",
        "unknown",
        "hash (zipmap)",
        "list (ziplist)",
        "set (intset)",
        "zset (ziplist)",
        "hash (ziplist)",
        "list (quicklist)",
        "stream",
        "hash (listpack)",
        "zset (listpack)",
        "list (quicklist 2)",
        "stream (version 2)",
        "set (listpack)",
        "stream (version 3)",
        "hash (with field expiry, preview)",
        "hash (listpack with field expiry, preview)",
        "hash (with field expiry)",
        "hash (listpack with field expiry)",
        "stream (version 4)",
        "stream (version 5)",
        "array",
        "hash (template)",
        "hash (template)",
        "hash (template)",
        "hash (template)"
    };

    private RdbFormat() {}

    /** The human-readable name of a value type. */
    static String typeName(int type) {
        return type >= 0 && type < TYPES.length ? TYPES[type] : "unknown";
    }

    /** Returns the lowest version that has a type. */
    static int version(int type) {
        return type == HashFormat.TYPE_VALKEY_TIMED
                ? VERSION_VALKEY
                : type == TYPE_STREAM_5 || type == TYPE_ARRAY
                        ? VERSION_REDIS_8_8
                        : HashFormat.isTimed(type) ? VERSION_FIELD_EXPIRY : VERSION;
    }

    static byte[] magic(int version) {
        return String.format(Locale.ROOT, version >= VERSION_VALKEY ? "VALKEY%03d" : "REDIS%04d", version)
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the internal code for a Valkey type, or -1 if it is unknown. */
    static int ofValkey(int type) {
        return type < TYPE_VALKEY_HASH ? type : type == TYPE_VALKEY_HASH ? HashFormat.TYPE_VALKEY_TIMED : -1;
    }
}
