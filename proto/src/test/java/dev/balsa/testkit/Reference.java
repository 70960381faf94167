package dev.balsa.testkit;

import java.nio.file.Path;

/** The pinned servers that tests compare Balsa with. */
public enum Reference {
    /** The version whose DUMP payloads and COMMAND DOCS Balsa reproduces byte for byte. */
    REDIS_7_0("redis", "7.0"),
    /** The version whose replies Balsa serves. {@code -Dbalsa.redis=PATH} substitutes another redis-server. */
    REDIS_7_2("redis", "7.2"),
    REDIS_8_8("redis", "8.8"),
    VALKEY_9_1("valkey", "9.1");

    private final String product;
    private final String version;

    Reference(String product, String version) {
        this.product = product;
        this.version = version;
    }

    /** Returns the path of one of its programs: {@code server}, {@code cli}, {@code check-rdb} and so on. */
    public String program(String suffix) {
        String name = product + "-" + suffix;
        String substitute = System.getProperty("balsa.redis");
        if (this == REDIS_7_2 && substitute != null) {
            return suffix.equals("server")
                    ? substitute
                    : Path.of(substitute).resolveSibling(name).toString();
        }
        return Prerequisites.pinned(product + "-" + version, name);
    }

    /** The prefix of its version line in INFO. */
    public String infoPrefix() {
        return product + "_version:" + version + ".";
    }
}
