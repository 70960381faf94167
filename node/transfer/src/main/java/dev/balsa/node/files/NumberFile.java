package dev.balsa.node.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A file that holds one number.
 *
 * @param meaning a comment for human readers of the file
 */
public record NumberFile(Path path, String meaning) {
    /** Returns the number, or 0 if the file does not exist. */
    public int read() throws IOException {
        if (!Files.exists(path)) {
            return 0;
        }
        List<String> lines = Files.readAllLines(path, StandardCharsets.ISO_8859_1).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.size() != 1 || !lines.getFirst().matches("[0-9]{1,9}")) {
            throw new IOException(path + " does not hold a number: copy it from another node, or remove it");
        }
        return Integer.parseInt(lines.getFirst());
    }

    /** Writes the number and syncs it to disk. */
    public void write(int number) throws IOException {
        WholeFile.write(path, List.of("# " + meaning, Integer.toString(number)));
    }
}
