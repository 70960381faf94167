package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.config.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa node}: a member of a cluster. */
@Command(
        name = "node",
        description = "Runs one member of a cluster. Every member has a file that names them all.",
        customSynopsis = "balsa node [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "A file that is the same on three members, known by the names of their hosts:",
            "  dir /var/lib/balsa",
            "  cluster-members db1,db2,db3",
            "A member whose host is called otherwise says who it is: node-name db1. Or by addresses: a",
            "file for the first of three members (the others differ in node-id and dir):",
            "  node-id 1f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c",
            "  dir /var/lib/balsa",
            "  groups 3",
            "  cluster-node 1f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.1 6379 6380 16379",
            "  cluster-node 2f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.2 6379 6380 16379",
            "  cluster-node 3f0e8e0e3c1d4b7f9c4f8f6a5b3c2d1e0f9a8b7c 10.0.0.3 6379 6380 16379",
            "where the numbers are the ports for clients, for cluster-aware clients, and for replication.",
            "",
            "A cluster that is there gets another member by the address of any of its nodes:",
            "  balsa node --join 10.0.0.1:6379 --dir /var/lib/balsa",
            "",
            "Example:",
            "  balsa node /etc/balsa/node.conf"
        })
final class NodeCommand extends Subcommand implements Callable<Integer> {
    /** Of {@code up}: the node stops when standard input ends, because its parent is gone. */
    static final String WITH_PARENT = "--with-parent";

    @Parameters(arity = "0..*", paramLabel = "CONFIG-FILE", description = "The file, then directives that win over it.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        return run(arguments);
    }

    /** @param words a file, and directives that win over it; {@link #WITH_PARENT} before them */
    static int run(List<String> words) throws Exception {
        boolean withParent = !words.isEmpty() && words.getFirst().equals(WITH_PARENT);
        List<String> given = withParent ? words.subList(1, words.size()) : words;
        // The nodes of 'up' have their files, and the environment is not theirs.
        NodeConfig config = StartConfig.of(given, withParent ? Map.of() : System.getenv()).node();
        if (config.members().isEmpty() && config.value("join").isEmpty()) {
            throw new UserError((config.file() == null ? "the configuration" : given.getFirst())
                    + " names no members, and no cluster to join: see 'balsa help node', or start it with"
                    + " 'balsa server'");
        }
        if (withParent) {
            ParentWatch.start();
        }
        return ServerCommand.run(config);
    }
}
