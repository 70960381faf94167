package dev.balsa.node.state;

import dev.balsa.node.engine.FunctionLibraries;
import dev.balsa.node.engine.MemoryAccount;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The source text of scripts and function libraries, part of every group's replicated state. This class does not
 * interpret the text. Owned by the engine thread.
 *
 * <p>Loaded scripts are kept permanently. Scripts that were only evaluated are kept in an LRU cache whose size the
 * limits define. Only uses that go through the log affect the LRU order.
 */
public final class Scripts {
    /** The heap of compiled code for each byte of its source. Usual code takes about 10, and dense code 31. */
    public static final int COMPILED_FACTOR = 32;

    private static final int OVERHEAD_BYTES = 160;

    private final LinkedHashMap<String, Script> loaded = new LinkedHashMap<>();
    /** In LRU order, the most recently used last. */
    private final LinkedHashMap<String, Script> evaluated = new LinkedHashMap<>();

    private final FunctionLibraries libraries;
    private ScriptLimits limits = ScriptLimits.DEFAULT;
    private long loadedBytes;
    private long evaluatedBytes;
    private long compiledSourceBytes;
    private long evicted;

    Scripts(FunctionLibraries libraries) {
        this.libraries = libraries;
    }

    /** A script. Immutable, provided that its text is not modified. */
    public static final class Script {
        private final String sha;
        private final byte[] body;

        public Script(String sha, byte[] body) {
            this.sha = sha;
            this.body = body;
        }

        /** The SHA-1 of the text, 40 hexadecimal digits in lower case. */
        public String sha() {
            return sha;
        }

        /** The text, which must not be modified. */
        public byte[] body() {
            return body;
        }

        private long bytes() {
            return body.length + (long) OVERHEAD_BYTES;
        }
    }

    /** The SHA-1 of a text, in lower case. */
    public static String shaOf(byte[] text, int offset, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(text, offset, length);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    public ScriptLimits limits() {
        return limits;
    }

    public void limits(ScriptLimits all) {
        limits = all;
        forgetOld();
    }

    /** Returns the script with a lower-case SHA-1 digest, or null. */
    public @Nullable Script find(String sha) {
        Script script = loaded.get(sha);
        return script == null ? evaluated.get(sha) : script;
    }

    /** Stores a script permanently. Returns false if the loaded scripts would exceed a quarter of the heap budget. */
    public boolean tryLoad(Script script, MemoryAccount account) {
        if (loaded.containsKey(script.sha)) {
            return true;
        }
        if (!account.fitsHeap(4 * (loadedBytes + script.bytes()))) {
            return false;
        }
        Script old = evaluated.remove(script.sha);
        evaluatedBytes -= old == null ? 0 : old.bytes();
        loadedBytes += put(loaded, old == null ? script : old);
        return true;
    }

    /**
     * Adds an evaluated script to the LRU cache, or marks it as most recently used. Older scripts are evicted beyond
     * an eighth of the heap budget.
     */
    public void evaluated(Script script, MemoryAccount account) {
        if (loaded.containsKey(script.sha)
                || !evaluated.isEmpty() && evaluated.lastEntry().getValue() == script) {
            return;
        }
        Script known = evaluated.remove(script.sha);
        if (known != null) {
            evaluated.put(script.sha, known);
        } else {
            evaluatedBytes += put(evaluated, script);
            forgetOld();
            while (evaluated.size() > 1 && !account.fitsHeap(8 * evaluatedBytes)) {
                evictOldest();
            }
        }
    }

    private static long put(Map<String, Script> into, Script script) {
        into.put(script.sha(), script);
        return script.bytes();
    }

    private void forgetOld() {
        while (evaluated.size() > limits.evaluatedMax()) {
            evictOldest();
        }
    }

    private void evictOldest() {
        evaluatedBytes -= evaluated.pollFirstEntry().getValue().bytes();
        evicted++;
    }

    /** Returns the number of scripts that the LRU cache has evicted. The count is not replicated. */
    public long evicted() {
        return evicted;
    }

    public void resetEvicted() {
        evicted = 0;
    }

    /** Removes all scripts, but not the libraries. */
    public void flush() {
        loaded.clear();
        evaluated.clear();
        loadedBytes = 0;
        evaluatedBytes = 0;
    }

    /** The texts of all scripts, which must not be modified. */
    public List<byte[]> texts() {
        List<byte[]> texts = new ArrayList<>();
        loaded.values().forEach(script -> texts.add(script.body));
        evaluated.values().forEach(script -> texts.add(script.body));
        return texts;
    }

    public int size() {
        return loaded.size() + evaluated.size();
    }

    /** Returns an estimate of the memory that the scripts use, without the libraries. */
    public long bytes() {
        return loadedBytes + evaluatedBytes;
    }

    /** Sets the size of the scripts whose compiled code this replica caches, which is not replicated. */
    public void compiledSourceBytes(long bytes) {
        compiledSourceBytes = bytes;
    }

    /** Estimates the heap of scripts, libraries and their compiled code, which is typically half of its maximum. */
    long heapBytes() {
        return bytes() + (libraries.bytes() + compiledSourceBytes) * COMPILED_FACTOR / 2;
    }

    /** See {@link FunctionLibraries#byName}. */
    public SortedMap<String, byte[]> libraries() {
        return libraries.byName();
    }

    /** Replaces all libraries. */
    public void libraries(SortedMap<String, byte[]> all) {
        libraries.replaceAll(all);
    }

    /** Captures the scripts. Any thread may then encode them for {@link #restore}; no scripts yield no bytes. */
    Supplier<byte[]> capture() {
        List<List<Script>> kinds = List.of(List.copyOf(loaded.values()), List.copyOf(evaluated.values()));
        return size() == 0 ? () -> new byte[0] : () -> encode(kinds);
    }

    private static byte[] encode(List<List<Script>> kinds) {
        long size = kinds.stream()
                .flatMap(List::stream)
                .mapToLong(script -> Integer.BYTES + script.body.length)
                .sum();
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size + (long) Integer.BYTES * kinds.size()));
        for (List<Script> kind : kinds) {
            out.putInt(kind.size());
            kind.forEach(script -> out.putInt(script.body.length).put(script.body));
        }
        return out.array();
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #capture} */
    public void restore(byte[] all) {
        flush();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(all))) {
            loadedBytes = restore(in, loaded);
            evaluatedBytes = restore(in, evaluated);
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed script cache in snapshot", e);
        }
    }

    private static long restore(DataInputStream in, Map<String, Script> into) throws IOException {
        long bytes = 0;
        for (int left = in.readInt(); left > 0; left--) {
            byte[] body = in.readNBytes(in.readInt());
            bytes += put(into, new Script(shaOf(body, 0, body.length), body));
        }
        return bytes;
    }
}
