package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.error.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa node}: a member of a cluster. */
@Command(
        name = "node",
        description = "Run one node of a cluster. The configuration lists all members, or names a node to join.",
        customSynopsis = "balsa node [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "To identify members by host name, use the same file on all of them:",
            "  dir /var/lib/balsa",
            "  cluster-members db1,db2,db3",
            "  cluster-secret SECRET",
            "If a member's host name differs from its name in that list, add a line such as 'node-name db1'.",
            "",
            "To identify members by address, use a file like this one (only node-id and dir differ between nodes):",
            "  node-id 1f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c",
            "  dir /var/lib/balsa",
            "  groups 3",
            "  cluster-secret SECRET",
            "  cluster-node 1f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.1 6379 6479 16379",
            "  cluster-node 2f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.2 6379 6479 16379",
            "  cluster-node 3f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.3 6379 6479 16379",
            "The three ports are for non-cluster clients, cluster-aware clients and Raft replication.",
            "",
            "To add a node to a running cluster, give the address of any member:",
            "  BALSA_CLUSTER_SECRET=SECRET balsa node --join 10.0.0.1:6379 --dir /var/lib/balsa",
            "",
            "Example:",
            "  balsa node /etc/balsa/node.conf"
        })
final class NodeCommand extends Subcommand implements Callable<Integer> {
    /** Passed by {@code up}: the node stops at the end of standard input, which means that its parent has exited. */
    static final String WITH_PARENT = "--with-parent";

    @Parameters(
            arity = "0..*",
            paramLabel = "CONFIG-FILE",
            description = "Configuration file, followed by directives that override it.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        return run(arguments);
    }

    /** @param words optionally {@link #WITH_PARENT}, then a file and directives that override it */
    static int run(List<String> words) throws Exception {
        boolean withParent = !words.isEmpty() && words.getFirst().equals(WITH_PARENT);
        List<String> given = withParent ? words.subList(1, words.size()) : words;
        // The nodes of 'up' use only their files and ignore the inherited environment.
        NodeConfig config =
                StartConfig.of(given, withParent ? Map.of() : System.getenv()).node();
        if (config.members().isEmpty() && config.value("join").isEmpty()) {
            throw new UserError((config.file() == null ? "the configuration" : given.getFirst())
                    + " has no cluster members and no join address: see 'balsa help node', or use 'balsa server' for a"
                    + " standalone server");
        }
        if (withParent) {
            ParentWatch.start();
        }
        return ServerCommand.run(config);
    }
}
