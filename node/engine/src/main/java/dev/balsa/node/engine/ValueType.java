package dev.balsa.node.engine;

/** Type of a value, as TYPE names it. */
public enum ValueType {
    STRING("string"),
    LIST("list"),
    SET("set"),
    ZSET("zset"),
    HASH("hash"),
    STREAM("stream"),
    /** Any {@link dev.balsa.node.engine.module.ModuleType}; see {@link References#typeName}. */
    MODULE("module");

    private static final ValueType[] BY_CODE = values();

    private final String shown;

    ValueType(String shown) {
        this.shown = shown;
    }

    /** The type stored as {@code code} in memory, which is its ordinal. */
    static ValueType ofCode(int code) {
        return BY_CODE[code];
    }

    /** The name in the reply of TYPE. */
    public String shown() {
        return shown;
    }
}
