package dev.balsa.proxy.config;

import static dev.balsa.proxy.config.Directive.live;
import static dev.balsa.proxy.config.Directive.start;

import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import java.util.List;

/** What nodes and proxies do with connections alike, each with those of its own clients. Stateless. */
public final class ConnectionDirectives {
    /** Redis' rows, and those of the port for probes, metrics and the console, 0 = closed. */
    public static final List<Directive> ALL = List.of(
            live("protected-mode", new Flag(), "yes",
                    "Refuses other machines while the default user has no password. A bind line with outside "
                    + "addresses turns it off."),
            live("tcp-keepalive", new Whole(0, Integer.MAX_VALUE), "300",
                    "Seconds after which a silent connection is probed; 0: never."),
            live("write-recovery-timeout-millis", new Whole(0, 3_600_000), "10000",
                    "How long a write whose leader is lost waits for the next one to say what became of it, or to take "
                    + "it; 0: its connection is closed.").formerly("resume-writes-millis"),
            live("cross-group-commands", new Flag(), "yes",
                    "Whether commands, transactions and scripts run whose keys belong to several groups; no: they "
                    + "answer CROSSSLOT.").formerly("commands-span-groups"),
            live("cross-group-max-bytes", new Kind.Bytes(0, 1 << 30), "67108864",
                    "The most bytes of values that go from group to group for such a command; at most a 32nd of the "
                    + "heap.").formerly("loan-max-bytes"),
            live("cross-group-atomicity", new Kind.Choice(List.of("split", "atomic")), "split",
                    "Whether MGET, EXISTS, DEL, UNLINK, TOUCH, FLUSHDB and FLUSHALL are atomic in each group, which is "
                    + "faster, or as a whole.").formerly("several-groups"),
            start("http-port", new Whole(0, 65_535), "0", "Port for probes, metrics and the console; 0: closed."),
            start("http-bind", new Words(), "127.0.0.1", "Addresses of http-port."),
            start("http-tls", new Flag(), "no", "Whether http-port speaks TLS, with the certificates below."),
            start("http-allow-plaintext-auth", new Flag(), "no",
                    "Whether the console takes passwords in the clear from other machines: for those who have a proxy "
                    + "in front that speaks TLS.").formerly("http-plain"),
            start("http-hosts", new Words(), "",
                    "Names by which browsers may open the console, beside localhost and IP addresses."));

    private ConnectionDirectives() {}

    /**
     * What {@code protected-mode} is when nobody says it. Whoever names addresses that others can reach has decided who
     * may connect: it was so before there was a protected mode.
     *
     * @param bind the addresses of the line; empty: there is none
     */
    public static String protectedMode(List<String> bind) {
        return Bind.isLoopback(bind) ? "yes" : "no";
    }
}
