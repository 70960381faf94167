package dev.balsa.node.cli;

import dev.balsa.node.metrics.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The flags of Balsa's JVMs. They are in the resources {@code server.flags} and {@code tool.flags}, which the launcher
 * passes to java as argument files; {@code up} starts its nodes with the same flags. Stateless.
 */
final class JvmFlags {
    private JvmFlags() {}

    /**
     * The command that starts another JVM like this one: java, flags, class path, main class, then {@code arguments}.
     *
     * @param writesArchive whether the JVM may write the class archive at exit; only one process may do so
     */
    static List<String> command(List<String> arguments, boolean writesArchive) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElseGet(JvmFlags::java));
        command.addAll(server());
        command.add("-Djava.library.path=" + System.getProperty("java.library.path"));
        String version = System.getProperty(Versions.PACKAGE_PROPERTY);
        if (version != null) {
            command.add("-D" + Versions.PACKAGE_PROPERTY + "=" + version);
        }
        command.addAll(MemoryLimit.flagsOfNodes());
        archive(command, writesArchive);
        command.addAll(words(System.getenv().getOrDefault("BALSA_JAVA_OPTS", "")));
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add(Balsa.class.getName());
        command.addAll(arguments);
        return command;
    }

    private static List<String> words(String flags) {
        return flags.isBlank() ? List.of() : List.of(flags.strip().split("\\s+"));
    }

    static List<String> server() {
        try (InputStream in = JvmFlags.class.getResourceAsStream("server.flags")) {
            if (in == null) {
                throw new IOException("server.flags is missing from the class path");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && line.charAt(0) != '#')
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds the flags for a class data sharing archive next to the launcher's own, which speeds up startup. */
    private static void archive(List<String> command, boolean writes) {
        String archive = System.getProperty("balsa.archive");
        if (archive != null && archive.endsWith(".aot")) {
            // Created by `balsa train` for all server processes.
            command.add("-XX:AOTCache=" + archive);
            command.addAll(List.of("-XX:+VerifySharedSpaces", "-Xlog:aot=off", "-Xlog:cds=off"));
            command.addAll(words(System.getProperty("balsa.eager", "")));
        } else if (archive != null) {
            command.add("-XX:SharedArchiveFile=" + archive.replaceFirst("server([^/]*)$", "node$1"));
            // A power failure can leave a corrupt archive, which would crash the JVM at every start.
            command.add("-XX:+VerifySharedSpaces");
            command.add("-Xlog:cds=off");
            command.add("-Xlog:cds+dynamic=off");
            if (writes) {
                command.add("-XX:+AutoCreateSharedArchive");
            }
        }
    }

    private static String java() {
        boolean windows = System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows");
        return System.getProperty("java.home") + (windows ? "\\bin\\java.exe" : "/bin/java");
    }
}
