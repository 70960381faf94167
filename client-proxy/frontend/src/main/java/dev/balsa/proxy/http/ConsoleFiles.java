package dev.balsa.proxy.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The console's static files, served from the jar. Thread-safe. */
final class ConsoleFiles {
    private static final Pattern NAME = Pattern.compile("/(?:[a-z]+/)?[a-z][a-z-]*(?:\\.module)?\\.(js|css|html|svg)");
    private static final Map<String, String> TYPES = Map.of(
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "html", "text/html; charset=utf-8",
            "svg", "image/svg+xml");

    /** A cache of the gzip-compressed files. */
    private final Map<String, Answer> packed = new ConcurrentHashMap<>();

    /**
     * Returns the file at a path, or null if there is none.
     *
     * @param packs true if the browser accepts gzip
     */
    @Nullable
    Answer get(String path, boolean packs) {
        String name = path.equals("/") ? "/index.html" : path;
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        Answer known = packs ? packed.get(name) : null;
        if (known != null) {
            return known;
        }
        byte[] content = read(name);
        if (content == null) {
            return null;
        }
        String type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "");
        if (!packs) {
            return new Answer(200, type, content, false);
        }
        Answer answer = new Answer(200, type, pack(content), true);
        packed.put(name, answer);
        return answer;
    }

    private static byte @Nullable [] read(String name) {
        try (InputStream file = ConsoleFiles.class.getResourceAsStream("/console" + name)) {
            return file == null ? null : file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read console" + name, e);
        }
    }

    private static byte[] pack(byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
