package dev.balsa.node.aof;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *     file appendonly.aof.2.base.rdb seq 2 type b        at most one
 *     file appendonly.aof.1.incr.aof seq 1 type h        history, superseded by the base file
 *     file appendonly.aof.3.incr.aof seq 3 type i        increments, in replay order
 */

/**
 * The manifest of a multi-part append-only directory (Redis 7 and later). Immutable.
 *
 * @param base the name of the base file, or null
 * @param increments the names of the incremental files
 */
record AofManifest(@Nullable String base, List<String> increments) {
    static final String SUFFIX = ".manifest";

    static AofManifest read(Path file) throws IOException {
        String base = null;
        List<String> increments = new ArrayList<>();
        long lastSequence = 0;
        List<String> lines =
                Files.readString(file, StandardCharsets.ISO_8859_1).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("#")) {
                continue;
            }
            Line line = Line.parse(lines.get(i));
            boolean second = line != null && line.type == 'b' && base != null;
            boolean falls = line != null && line.type == 'i' && line.sequence <= lastSequence;
            if (line == null || second || falls) {
                throw new IOException(file + ", line " + (i + 1) + ": "
                        + (second
                                ? "a second base file"
                                : falls
                                        ? "the sequence number does not increase"
                                        : "expected a file, a sequence number and a type"));
            }
            if (line.type == 'b') {
                base = line.name;
            } else if (line.type == 'i') {
                increments.add(line.name);
                lastSequence = line.sequence;
            }
        }
        if (lines.isEmpty()) {
            throw new IOException(file + " is empty");
        }
        return new AofManifest(base, List.copyOf(increments));
    }

    private record Line(String name, long sequence, char type) {
        /** Returns null for an invalid line. Unknown key-value pairs are ignored for forward compatibility. */
        static @Nullable Line parse(String text) {
            String name = "";
            long sequence = 0;
            char type = ' ';
            try {
                List<String> words = ConfigFile.split(text);
                for (int i = 0; i + 1 < words.size(); i += 2) {
                    String value = words.get(i + 1);
                    switch (words.get(i)) {
                        case "file" -> name = value;
                        case "seq" -> sequence = Long.parseLong(value);
                        case "type" -> type = value.isEmpty() ? ' ' : value.charAt(0);
                        default -> {}
                    }
                }
            } catch (ConfigException | NumberFormatException e) {
                return null;
            }
            boolean good = !name.isEmpty() && !name.contains("/") && sequence > 0 && "bhi".indexOf(type) >= 0;
            return good ? new Line(name, sequence, type) : null;
        }
    }
}
