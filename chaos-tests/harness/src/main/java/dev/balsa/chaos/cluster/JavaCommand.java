package dev.balsa.chaos.cluster;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the command that starts Balsa from this process's classes. Stateless except for {@link ClassArchive}. */
public final class JavaCommand {
    static final String MAIN = "dev.balsa.node.cli.Balsa";

    private static final String FLAGS = "/dev/balsa/node/cli/server.flags";

    private JavaCommand() {}

    /** The command line up to the subcommand, with the flags that the launcher uses and then the given ones. */
    public static List<String> balsa(List<String> jvmOptions) throws IOException {
        List<String> command = java();
        command.addAll(jvmOptions);
        ClassArchive archive = archive();
        if (archive == null) {
            command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        } else {
            command.addAll(archive.options());
            if (jvmOptions.stream().anyMatch(option -> option.startsWith("-javaagent"))) {
                // The agent is on this process's class path, but the archive's class path must come first.
                command.add(command.removeLast() + File.pathSeparator + System.getProperty("java.class.path"));
            }
        }
        command.add(MAIN);
        return command;
    }

    /** Returns the archive, creating it on first use. */
    private static synchronized @Nullable ClassArchive archive() throws IOException {
        ClassArchive archive = ClassArchive.ofThisProcess();
        if (archive != null) {
            archive.make(java());
        }
        return archive;
    }

    static List<String> java() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        try (InputStream flags = JavaCommand.class.getResourceAsStream(FLAGS)) {
            if (flags == null) {
                throw new FileNotFoundException(FLAGS + " is not in the class path");
            }
            new String(flags.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("-"))
                    .forEach(command::add);
        }
        // Several nodes share a small machine, so they get less heap than the launcher gives. Later flags win.
        command.addAll(List.of("-Xms64m", "-Xmx192m", "-Xmn48m"));
        String more = System.getenv().getOrDefault("BALSA_JAVA_OPTS", "");
        if (!more.isBlank()) {
            command.addAll(List.of(more.strip().split("\\s+")));
        }
        return command;
    }
}
