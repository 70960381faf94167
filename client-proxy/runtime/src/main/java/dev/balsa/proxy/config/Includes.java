package dev.balsa.proxy.config;

import dev.balsa.proto.command.Glob;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.ConfigFile.Directive;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads files and expands their {@code include} lines. As in Redis, paths are relative to the working directory, or to
 * {@code dir} after that directive; a pattern that matches no file includes nothing. Single use.
 */
final class Includes {
    private static final int FILE_BYTES_MAX = 16 << 20;

    /** The stack of files being read, for cycle detection. */
    private final Set<Path> open = new LinkedHashSet<>();

    private Path directory = Path.of("").toAbsolutePath();

    List<Directive> read(Path file) {
        Path place = file.toAbsolutePath().normalize();
        if (!open.add(place)) {
            throw new ConfigException(file + ": the file includes itself");
        }
        try (InputStream in = Files.newInputStream(file)) {
            List<Directive> lines = follow(ConfigFile.parse(text(in, file.toString()), file.toString()));
            open.remove(place);
            return lines;
        } catch (NoSuchFileException _) {
            throw new ConfigException(file + ": no such file");
        } catch (IOException e) {
            throw new ConfigException(file + ": cannot be read: " + e.getMessage());
        }
    }

    static String text(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        if (bytes.length > FILE_BYTES_MAX) {
            throw new ConfigException(
                    source + ": too large for a configuration file: more than " + FILE_BYTES_MAX + " bytes");
        }
        return ConfigText.ofFile(bytes);
    }

    /** Returns the lines with all includes expanded. */
    List<Directive> follow(List<Directive> lines) {
        List<Directive> all = new ArrayList<>();
        for (Directive line : lines) {
            if (line.name().equals("include")) {
                for (Path file : files(line)) {
                    all.addAll(read(file));
                }
                continue;
            }
            if (line.name().equals("dir") && line.values().size() == 1) {
                directory = directory.resolve(line.value());
            }
            all.add(line);
        }
        return all;
    }

    private List<Path> files(Directive line) {
        String name = line.value();
        if (!isPattern(name)) {
            Path file = directory.resolve(name);
            if (!Files.exists(file)) {
                throw line.error("'" + line.shown() + "': no such file in "
                        + file.toAbsolutePath().getParent());
            }
            return List.of(file);
        }
        List<Path> found = List.of(name.startsWith("/") ? Path.of("/") : directory);
        for (String part : name.split("/+", -1)) {
            List<Path> next = new ArrayList<>();
            for (Path place : found) {
                if (isPattern(part)) {
                    next.addAll(fitting(place, part));
                } else {
                    next.add(place.resolve(part));
                }
            }
            found = next;
        }
        return found.stream()
                .filter(file -> Files.exists(file) && !Files.isDirectory(file))
                .toList();
    }

    private static boolean isPattern(String name) {
        return name.matches(".*[*?\\[].*");
    }

    /** Expands a glob as a shell does: sorted by name, with hidden files only if the pattern starts with a dot. */
    private static List<Path> fitting(Path place, String pattern) {
        byte[] wanted = pattern.getBytes(StandardCharsets.UTF_8);
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(place)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                byte[] text = name.getBytes(StandardCharsets.UTF_8);
                if (name.startsWith(".") == pattern.startsWith(".")
                        && Glob.matches(wanted, 0, wanted.length, text, 0, text.length)) {
                    found.add(entry);
                }
            }
        } catch (IOException _) {
            // A missing or unreadable directory has no matches.
            return List.of();
        }
        found.sort(null);
        return found;
    }
}
