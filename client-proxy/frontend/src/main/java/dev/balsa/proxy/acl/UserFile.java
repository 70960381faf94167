package dev.balsa.proxy.acl;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proxy.config.ConfigText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads and writes Redis ACL files, with one line {@code user <name> <rules>} per user. Stateless; blocking. */
public final class UserFile {
    private UserFile() {}

    /**
     * Returns the rules of the users that a file defines.
     *
     * @throws IOException listing all errors, in Redis' wording
     */
    public static SortedMap<String, String> read(Path file, CommandIndex index, boolean allChannels)
            throws IOException {
        Users users = new Users(index);
        users.newUsersHaveAllChannels(allChannels);
        Set<String> seen = new HashSet<>();
        StringBuilder errors = new StringBuilder();
        List<String> lines = ConfigText.latin(ConfigText.ofFile(Files.readAllBytes(file)))
                .lines()
                .toList();
        for (int i = 0; i < lines.size(); i++) {
            List<String> words = words(lines.get(i));
            if (words.isEmpty() || words.getFirst().startsWith("#")) {
                continue;
            }
            String problem = words.size() < 2 || !words.getFirst().equals("user")
                    ? "should start with user keyword followed by the username"
                    : seen.contains(words.get(1))
                            ? "Duplicate user '" + words.get(1) + "' found"
                            : users.configure(words.subList(1, words.size()));
            if (problem != null) {
                errors.append(file)
                        .append(':')
                        .append(i + 1)
                        .append(": ")
                        .append(problem)
                        .append(". ");
            } else {
                seen.add(words.get(1));
            }
        }
        if (!errors.isEmpty()) {
            throw new IOException(errors + "WARNING: ACL errors detected, no change to the previously active ACL rules"
                    + " was performed");
        }
        SortedMap<String, String> rules = new TreeMap<>(users.definition().rules());
        rules.keySet().retainAll(seen);
        return rules;
    }

    private static List<String> words(String line) {
        return Arrays.stream(line.strip().split("[ \t\r]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Replaces the file atomically. Only its owner may read it. */
    public static void write(Path file, List<String> lines) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(draft);
        Files.createFile(draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(draft, lines, StandardCharsets.ISO_8859_1);
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns one line per user. */
    public static List<String> lines(Definition users) {
        List<String> lines = new ArrayList<>();
        users.rules().forEach((name, rules) -> lines.add("user " + name + " " + rules));
        return lines;
    }
}
