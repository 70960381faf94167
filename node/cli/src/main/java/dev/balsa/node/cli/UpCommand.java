package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa up}: a cluster on this machine. */
@Command(
        name = "up",
        sortOptions = false,
        description = "Run a local cluster, with a proxy for non-cluster clients. Ctrl-C stops it; the same command"
                + " restarts it with its data.",
        footer = {
            "",
            "Node i listens on port+i for non-cluster clients, on port+100+i for cluster-aware clients, and on",
            "port+10000+i for replication (port+200+i if that is in the system's ephemeral port range). Its",
            "configuration, data and log are in DIR/nodei.",
            "",
            "Examples:",
            "  balsa up                                  then: redis-cli -p 6379 set greeting hello",
            "  balsa up --nodes 5 --groups 4 --port 7000 --dir /tmp/five",
            "  balsa up -- --maxmemory 1gb --maxmemory-policy allkeys-lru",
            "  balsa up --tls --dir /tmp/secret          client certificates are in /tmp/secret/tls",
            "  redis-cli -c -p 6480 cluster shards       query node 1 as a cluster-aware client",
            "  kill -9 <pid of a node>                   the node restarts; no acknowledged write is lost"
        })
final class UpCommand extends Subcommand implements Callable<Integer> {
    @Option(
            names = "--nodes",
            description = "Number of nodes (default: 3, or the number in an existing directory). Additional nodes join"
                    + " an existing cluster. Three nodes tolerate one failure, five tolerate two.")
    private @Nullable Integer nodes;

    @Option(
            names = "--groups",
            paramLabel = "<groups>",
            description = "Number of Raft groups of a new cluster (default: 1, the fastest on one machine). Use 'balsa"
                    + " cluster groups' to change the number of an existing cluster.")
    private @Nullable Integer groups;

    @Option(names = "--port", defaultValue = "6379", description = "Port of the proxy (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
            names = "--bind",
            defaultValue = "127.0.0.1",
            description = "Address on which the proxy listens (default: ${DEFAULT-VALUE}). Nodes listen on 127.0.0.1."
                    + " Remote clients need a password: add -- --requirepass PASSWORD.")
    @SuppressWarnings("NullAway.Init")
    private String bind;

    @Option(
            names = "--dir",
            defaultValue = ".balsa",
            description = "Directory for the configuration, data and logs of all nodes (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(
            names = "--tls",
            description = "Create the cluster with TLS on every port. A private CA and certificates are generated in"
                    + " DIR/tls.")
    private boolean tls;

    @Option(names = "--no-restart", description = "Do not restart a node that exits.")
    private boolean noRestart;

    @Parameters(
            paramLabel = "DIRECTIVES",
            description = "Directives for all nodes, after '--', as for 'balsa server'. They apply to this run only.")
    private List<String> directives = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        UpOptions options = new UpOptions(
                nodes == null ? UpOptions.AS_BOOTSTRAPPED : nodes,
                groups == null ? UpOptions.AS_BOOTSTRAPPED : groups,
                port,
                bind,
                directory.toAbsolutePath().normalize(),
                tls,
                !noRestart);
        options.check();
        UpOptions.checkDirectives(directives);
        quiet();
        PrintWriter out = spec.commandLine().getOut();
        try (Up up = new Up(UpFiles.open(options), directives, out)) {
            // On Ctrl-C and SIGTERM, the hook returns after all nodes have stopped.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(up), "stop"));
            StopSignals.exitCleanly(false);
            up.start();
            up.awaitStop();
        }
        return 0;
    }

    private static void stop(Up up) {
        up.stop();
        up.close();
    }
}
