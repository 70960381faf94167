package dev.balsa.node.cli;

import dev.balsa.node.NodeMain;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.Joining;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa server}: one process, like redis-server. */
@Command(
        name = "server",
        sortOptions = false,
        description = "Runs one process with one replica, like redis-server: the directives are redis.conf's.",
        customSynopsis = "balsa server [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "Every directive of the file can be given as an argument, which then wins, and in the environment:",
            "BALSA_MAXMEMORY=4gb, or BALSA_REQUIREPASS_FILE=/run/secrets/password for a secret.",
            "A configuration that names cluster members makes it one of them, as 'balsa node' does.",
            "",
            "Examples:",
            "  balsa server",
            "  balsa server --port 7000 --dir /var/lib/balsa",
            "  balsa server redis.conf --maxmemory 2gb --requirepass secret",
            "  balsa server --appendfsync everysec       an answered write may be lost in a power cut"
        })
final class ServerCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..*", paramLabel = "CONFIG-FILE | --directive value",
            description = "A file, then directives.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        return run(arguments);
    }

    /** @param words a file, and directives that win over it */
    static int run(List<String> words) throws Exception {
        if (!words.isEmpty() && List.of("-v", "--version").contains(words.getFirst())) {
            System.out.println(String.join(" ", new Version().getVersion()));
            return 0;
        }
        return run(StartConfig.of(words, System.getenv()).node());
    }

    /** Runs a server alone, or a member of a cluster if the configuration names some. */
    static int run(NodeConfig given) throws Exception {
        if (given.value("daemonize").equals("yes") && !given.logFile().isEmpty()) {
            // Who waits for the shell does not look into the log.
            System.err.println("balsa: 'daemonize yes' has no effect: it stays in the foreground; the log is in "
                    + given.logFile());
        }
        PreflightChecks.directory(given.dir());
        Logs.configure(given);
        AtomicReference<String> met = new AtomicReference<>("");
        int status = serve(given, met::set);
        while (!met.get().isEmpty()) {
            NodeConfig member = given.joining(met.getAndSet(""));
            status = serve(member, met::set);
        }
        return status;
    }

    /** @param joins hears where the cluster is that it is to join next; nothing of its data is left then */
    private static int serve(NodeConfig given, Consumer<String> joins) throws Exception {
        Joining joining = Joining.of(given);
        NodeConfig config = joining.config();
        PreflightChecks.check(config);
        try (DirectoryLock _ = DirectoryLock.take(config.dir())) {
            joining.announce();
            PidFile.write(config);
            StopSignals.endWell();
            AtomicReference<String> met = new AtomicReference<>("");
            int status = ServiceNotices.follow(serving -> NodeMain.run(config, serving, met::set));
            if (!met.get().isEmpty()) {
                for (Path group : Directories.groups(config.dir())) {
                    Directories.remove(group);
                }
                Directories.remove(config.dir().resolve("journal"));
                Files.deleteIfExists(config.dir().resolve("map"));
                joins.accept(met.get());
            }
            return status;
        }
    }
}
