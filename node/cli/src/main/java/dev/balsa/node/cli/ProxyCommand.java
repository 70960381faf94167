package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.warmup.WarmUp;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.ProxyMain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa proxy}: a frontend in its own process. */
@Command(
        name = "proxy",
        description = "Run a proxy for non-cluster clients, which routes each command to the leader of its slot.",
        customSynopsis = "balsa proxy [CONFIG-FILE] [--directive value ...]",
        footer = {
            "",
            "The directive seeds lists the cluster ports of the nodes to contact first, for example",
            "'seeds 10.0.0.1:6479 10.0.0.2:6479'. masterauth is the cluster-secret of the nodes.",
            "",
            "Clients log in with the users and passwords of the cluster. If the proxy has its own requirepass, that",
            "replaces the default user's password on this proxy, unless the nodes have or have had that password.",
            "",
            "Examples:",
            "  balsa proxy /etc/balsa/proxy.conf",
            "  balsa proxy proxy.conf --port 7000 --bind 0.0.0.0"
        })
final class ProxyCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            paramLabel = "CONFIG-FILE",
            description = "Configuration file, followed by directives that override it.")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        return run(arguments);
    }

    /** @param words a file, and directives that override it */
    static int run(List<String> words) throws IOException {
        StartConfig given = StartConfig.of(words, System.getenv());
        ProxyConfig config = ProxyConfig.parse(given.lines(), given.file());
        PreflightChecks.ports(config.bind(), config.port(), "port");
        StopSignals.exitCleanly(true);
        return ProxyMain.run(config, proxy -> WarmUp.start(proxy, config));
    }
}
