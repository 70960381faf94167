package dev.balsa.node.state;

import dev.balsa.node.engine.FunctionLibraries;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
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
 * Scripts and libraries of functions as text: part of the replicated state of every group. What the text means is the
 * business of who runs it. Owned by the engine thread.
 *
 * <p>A script that was loaded stays; of those that were only evaluated the ones that were used last, as many as the
 * limits say. A use counts only if it came through the log.
 */
public final class Scripts {
    private static final int OVERHEAD_BYTES = 160;

    private final LinkedHashMap<String, Script> loaded = new LinkedHashMap<>();
    /** The one that was used last comes last. */
    private final LinkedHashMap<String, Script> evaluated = new LinkedHashMap<>();
    private final FunctionLibraries libraries;
    private ScriptLimits limits = ScriptLimits.DEFAULT;
    private long bytes;

    Scripts(FunctionLibraries libraries) {
        this.libraries = libraries;
    }

    /** A script. Immutable if its text is left alone. */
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

        /** The text: not to be written to. */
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

    /** What scripts may use. */
    public ScriptLimits limits() {
        return limits;
    }

    public void limits(ScriptLimits all) {
        limits = all;
        forgetOld();
    }

    /** The script of that SHA-1, in lower case. */
    public @Nullable Script find(String sha) {
        Script script = loaded.get(sha);
        return script == null ? evaluated.get(sha) : script;
    }

    /** Keeps a script for good. */
    public void load(Script script) {
        Script old = evaluated.remove(script.sha);
        if (old != null) {
            loaded.put(script.sha, old);
        } else if (!loaded.containsKey(script.sha)) {
            put(loaded, script);
        }
    }

    /** A script that was evaluated: kept as long as others are not used later. */
    public void evaluated(Script script) {
        if (loaded.containsKey(script.sha) || !evaluated.isEmpty() && evaluated.lastEntry().getValue() == script) {
            return;
        }
        Script known = evaluated.remove(script.sha);
        if (known != null) {
            evaluated.put(script.sha, known);
        } else {
            put(evaluated, script);
            forgetOld();
        }
    }

    private void put(Map<String, Script> into, Script script) {
        into.put(script.sha(), script);
        bytes += script.bytes();
    }

    private void forgetOld() {
        while (evaluated.size() > limits.evaluatedMax()) {
            Script oldest = evaluated.pollFirstEntry().getValue();
            bytes -= oldest.bytes();
        }
    }

    /** Forgets all scripts; libraries stay. */
    public void flush() {
        loaded.clear();
        evaluated.clear();
        bytes = 0;
    }

    /** The texts of all scripts: not to be written to. */
    public List<byte[]> texts() {
        List<byte[]> texts = new ArrayList<>();
        loaded.values().forEach(script -> texts.add(script.body));
        evaluated.values().forEach(script -> texts.add(script.body));
        return texts;
    }

    /** How many scripts there are. */
    public int size() {
        return loaded.size() + evaluated.size();
    }

    /** Returns an estimate of the memory that the scripts use, without the libraries. */
    public long bytes() {
        return bytes;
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
        ByteArrayOutputStream bytesOut = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytesOut)) {
            for (List<Script> kind : kinds) {
                out.writeInt(kind.size());
                for (Script script : kind) {
                    out.writeInt(script.body.length);
                    out.write(script.body);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
        return bytesOut.toByteArray();
    }

    /** @throws IllegalArgumentException if {@link #capture} has not made it */
    public void restore(byte[] all) {
        flush();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(all))) {
            for (LinkedHashMap<String, Script> kind : List.of(loaded, evaluated)) {
                for (int left = in.readInt(); left > 0; left--) {
                    byte[] body = in.readNBytes(in.readInt());
                    put(kind, new Script(shaOf(body, 0, body.length), body));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("no scripts", e);
        }
    }
}
