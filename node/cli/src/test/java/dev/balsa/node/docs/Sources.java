package dev.balsa.node.docs;

import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The files of the repository, without build output. */
final class Sources {
    static final Path ROOT = GeneratedPage.root();
    private static final Set<String> SKIPPED = Set.of("target", ".git", ".balsa", "node_modules");
    /** A comment, a text block, a string literal or a character literal. */
    private static final Pattern TOKEN = Pattern.compile(
            "//[^\n]*+|(?s:/\\*.*?\\*/|\"\"\".*?\"\"\")|\"(?:[^\"\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)'");

    private Sources() {}

    /** Returns the files whose path relative to the root matches the regular expression. */
    static List<Path> files(String regex) throws IOException {
        Pattern wanted = Pattern.compile(regex);
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return !directory.equals(ROOT) && SKIPPED.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (wanted.matcher(ROOT.relativize(file).toString()).matches()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    /** Returns the comments and literals of a Java file, with their delimiters. Split literals are joined. */
    static List<String> texts(Path file) throws IOException {
        return TOKEN.matcher(Files.readString(file).replaceAll("(?<![\"\\\\])\"\n *\\+ \"", ""))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
