package dev.balsa.node.lua.library;

/** The cjson settings that scripts can change. Each run starts with these defaults. */
final class JsonSettings {
    /** The nesting limit regardless of a script's settings, so that the Java stack cannot overflow. */
    static final int DEPTH_MAX = 1000;

    static final int NUMBERS_REFUSED = 0;
    static final int NUMBERS_WRITTEN = 1;
    static final int NUMBERS_NULL = 2;

    boolean sparseConvert;
    long sparseRatio = 2;
    long sparseSafe = 10;
    long encodeDepth = DEPTH_MAX;
    long decodeDepth = DEPTH_MAX;
    long precision = 14;
    boolean keepBuffer = true;
    int encodeInvalid = NUMBERS_REFUSED;
    boolean decodeInvalid = true;
}
