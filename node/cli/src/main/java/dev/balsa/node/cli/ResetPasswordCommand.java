package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.MemberLogin;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa reset-password}: regains access to a cluster with the credentials of one of its nodes. */
@Command(
        name = "reset-password",
        description = "Give the default user a new random password and all permissions, and print the password. Run it"
                + " on the machine of a running node, with the configuration and environment of that node.",
        customSynopsis = "balsa reset-password [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "The command logs in with cluster-secret. All other passwords of the default user become invalid.",
            "",
            "Examples:",
            "  balsa reset-password /etc/balsa/balsa.conf"
        })
final class ResetPasswordCommand extends Subcommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 30_000;

    @Parameters(
            arity = "0..*",
            paramLabel = "CONFIG-FILE | --directive value",
            description = "The arguments with which the node was started.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        quiet();
        NodeConfig config = StartConfig.of(arguments, System.getenv()).node();
        if (config.value("cluster-secret").isEmpty()) {
            throw new UserError("the node has no cluster-secret: set one on all nodes, and restart them");
        }
        if (config.clusterPort() == 0) {
            throw new UserError("the server has no cluster-port: set one, and restart it");
        }
        String host = config.members().stream()
                .filter(member -> member.id().equals(config.nodeId()))
                .map(ClusterMap.Node::host)
                .findAny()
                .orElse("127.0.0.1");
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        try (RespClient client =
                RespClient.open(host + ":" + config.clusterPort(), MemberLogin.of(config), TIMEOUT_MILLIS)) {
            client.ask("ACL", "SETUSER", User.DEFAULT, "reset", "on", ">" + password, "~*", "&*", "+@all");
        }
        println(password);
        return 0;
    }
}
