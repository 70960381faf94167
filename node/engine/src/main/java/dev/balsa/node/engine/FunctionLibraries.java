package dev.balsa.node.engine;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The source code of the function libraries, which an RDB file stores with the keys. FLUSHALL keeps them. */
public final class FunctionLibraries {
    private static final int OVERHEAD_BYTES = 160;

    private SortedMap<String, byte[]> byName = Collections.emptySortedMap();
    private long bytes;

    /** Returns an immutable map, which is a new object after each change. */
    public SortedMap<String, byte[]> byName() {
        return byName;
    }

    public void replaceAll(SortedMap<String, byte[]> all) {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(all));
        bytes = 0;
        byName.forEach((_, code) -> bytes += code.length + (long) OVERHEAD_BYTES);
    }

    /** Adds a library under the name in its first line. */
    public void add(byte[] code) {
        String first = new String(code, StandardCharsets.ISO_8859_1).split("\n", 2)[0];
        int at = first.indexOf("name=");
        String name = at < 0
                ? ""
                : first.substring(at + "name=".length()).replaceAll("[\"']", "").split("\\s", 2)[0];
        TreeMap<String, byte[]> all = new TreeMap<>(byName);
        all.put(name, code);
        replaceAll(all);
    }

    /** Returns an estimate of the memory used. */
    public long bytes() {
        return bytes;
    }
}
