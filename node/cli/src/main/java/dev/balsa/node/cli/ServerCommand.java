package dev.balsa.node.cli;

import dev.balsa.node.LostDiskCheck;
import dev.balsa.node.Node;
import dev.balsa.node.NodeMain;
import dev.balsa.node.bootstrap.FenceCheck;
import dev.balsa.node.bootstrap.Joining;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.cli.parts.DirectoryLock;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.node.warmup.WarmUp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa server}: one process, like redis-server. */
@Command(
        name = "server",
        sortOptions = false,
        description = "Run a standalone server, like redis-server. It accepts the directives of redis.conf.",
        customSynopsis = "balsa server [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "Any directive can also be set in the environment, which overrides the file, or as an argument, which",
            "overrides both: BALSA_MAXMEMORY=4gb, or BALSA_REQUIREPASS_FILE=/run/secrets/password for a secret.",
            "If the configuration lists cluster members, the server runs as one of them, like 'balsa node'.",
            "",
            "Examples:",
            "  balsa server",
            "  balsa server --port 7000 --dir /var/lib/balsa",
            "  balsa server redis.conf --maxmemory 2gb --requirepass secret"
        })
final class ServerCommand extends Subcommand implements Callable<Integer> {
    /** The result of a node that has stopped in order to start again. No process exits with it. */
    private static final int RESTART = -1;

    @Parameters(
            arity = "0..*",
            paramLabel = "CONFIG-FILE | --directive value",
            description = "Configuration file, followed by directives that override it.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        return run(arguments);
    }

    /** @param words a file, and directives that override it */
    static int run(List<String> words) throws Exception {
        if (!words.isEmpty() && List.of("-v", "--version").contains(words.getFirst())) {
            System.out.println(String.join(" ", new Version().getVersion()));
            return 0;
        }
        return run(StartConfig.of(words, System.getenv()).node());
    }

    /** Runs a standalone server, or a cluster member if the configuration lists members. */
    static int run(NodeConfig given) throws Exception {
        if (given.value("daemonize").equals("yes") && !given.logFile().isEmpty()) {
            // A user who is waiting for the shell prompt would not see this in the log file.
            System.err.println(
                    "balsa: 'daemonize yes' has no effect: the server stays in the foreground; the log is in "
                            + given.logFile());
        }
        PreflightChecks.directory(given.dir());
        Logs.configure(given);
        AtomicReference<String> met = new AtomicReference<>("");
        int status = serve(given, met::set);
        while (status == RESTART || !met.get().isEmpty()) {
            String address = met.getAndSet("");
            status = serve(address.isEmpty() ? given : given.joining(address), met::set);
        }
        return status;
    }

    /** @param joins receives the address of the cluster to join next, after the local data has been deleted */
    private static int serve(NodeConfig given, Consumer<String> joins) throws Exception {
        Joining joining = Joining.of(given);
        NodeConfig config = joining.config();
        PreflightChecks.check(config);
        try (DirectoryLock _ = DirectoryLock.take(config.dir())) {
            LostDiskCheck.run(config);
            FenceCheck.run(config);
            joining.announce();
            PidFile.write(config);
            StopSignals.exitCleanly(true);
            AtomicReference<String> met = new AtomicReference<>("");
            AtomicReference<@Nullable Node> started = new AtomicReference<>();
            int status = ServiceNotices.follow(serving -> NodeMain.run(
                    config,
                    node -> {
                        started.set(node);
                        serving.run();
                        WarmUp.start(node);
                    },
                    met::set));
            Node stopped = started.get();
            boolean restarts = stopped != null && stopped.restarts();
            // A leader may have admitted the node while it was stopping, and now counts on its log.
            boolean admitted = restarts && RecoveryFile.hasData(config.dir());
            if (!met.get().isEmpty() && !admitted) {
                for (Path group : Directories.groups(config.dir())) {
                    Directories.remove(group);
                }
                Directories.remove(config.dir().resolve("journal"));
                Files.deleteIfExists(config.dir().resolve("map"));
                joins.accept(met.get());
            }
            return status == 0 && restarts ? RESTART : status;
        }
    }
}
