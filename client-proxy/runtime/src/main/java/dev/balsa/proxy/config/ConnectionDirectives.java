package dev.balsa.proxy.config;

import static dev.balsa.proxy.config.Directive.live;
import static dev.balsa.proxy.config.Directive.start;

import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import java.util.List;

/**
 * The directives for client connections that nodes and proxies share. Each process applies them to its own clients.
 * Stateless.
 */
public final class ConnectionDirectives {
    /** The directives for client connections and for the HTTP port (probes, metrics and the console). */
    public static final List<Directive> ALL = List.of(
            live(
                    "protected-mode",
                    new Flag(),
                    "yes",
                    "Reject remote clients while the default user has no password. With no, a member also starts"
                            + " without a secret."),
            live(
                    "tcp-keepalive",
                    new Whole(0, Integer.MAX_VALUE),
                    "300",
                    "Idle time in seconds before TCP keepalive probes are sent to a client; 0 disables them."),
            live(
                    "busy-poll-micros",
                    new Whole(0, 10_000),
                    "100",
                    "While a single client sends its requests at most this many microseconds apart, its event loop"
                            + " polls for the next one instead of sleeping. That lowers the latency and takes more CPU"
                            + " time; 0 disables it. A request that reads from the disk tier has at least a millisecond."
                            + " Only the epoll transport polls."),
            live(
                            "write-recovery-timeout-millis",
                            new Whole(0, 3_600_000),
                            "10000",
                            "Timeout in milliseconds for finding out whether an in-flight write was applied before its"
                                    + " leader failed. If the timeout expires, the client's connection is closed; 0"
                                    + " closes it immediately.")
                    .formerly("resume-writes-millis"),
            live(
                            "cross-group-commands",
                            new Flag(),
                            "yes",
                            "Allow commands, transactions and scripts whose keys belong to several groups. With no,"
                                    + " they fail with CROSSSLOT.")
                    .formerly("commands-span-groups"),
            live(
                            "cross-group-max-bytes",
                            new Kind.Bytes(0, 1 << 30),
                            "67108864",
                            "Maximum size in bytes of the values that one cross-group command transfers between"
                                    + " groups. The effective limit is the smaller of this value and 1/32 of the heap,"
                                    + " which is 32 MB with the default heap.")
                    .formerly("loan-max-bytes"),
            live(
                            "cross-group-atomicity",
                            new Kind.Choice(List.of("split", "atomic")),
                            "split",
                            "Atomicity of MGET, EXISTS, DEL, UNLINK, TOUCH, FLUSHDB and FLUSHALL across groups: split"
                                    + " is atomic within each group and faster; atomic is atomic across all groups.")
                    .formerly("several-groups"),
            start(
                    "warm-up",
                    new Flag(),
                    "yes",
                    "Use the idle time after a start to compile the request path, by sending synthetic requests to"
                            + " temporary nodes inside the process. It ends when clients send requests."),
            start(
                    "sentinel-master-names",
                    new Words(),
                    "mymaster",
                    "Names under which Sentinel clients find the cluster."),
            start(
                    "sentinel-port",
                    new Whole(0, 65_535),
                    "0",
                    "Port that serves only Sentinel clients, without the passwords of the data ports; 0 disables it."
                            + " It uses TLS if port is 0."),
            start(
                    "sentinel-requirepass",
                    new Kind.Text(),
                    "",
                    "Password for sentinel-port; empty if none is required."),
            start(
                    "http-port",
                    new Whole(0, 65_535),
                    "0",
                    "HTTP port for health probes, metrics and the web console; 0 disables it."),
            start("http-bind", new Words(), "127.0.0.1", "Addresses on which http-port listens."),
            start("http-tls", new Flag(), "no", "Serve HTTPS on http-port, with the certificate in tls-cert-file."),
            start(
                            "http-allow-plaintext-auth",
                            new Flag(),
                            "no",
                            "Allow remote console logins over plaintext HTTP. Enable this only behind a proxy that"
                                    + " terminates TLS.")
                    .formerly("http-plain"),
            start(
                    "http-hosts",
                    new Words(),
                    "",
                    "Host names under which browsers may open the console, in addition to localhost and IP addresses."
                            + " Other names are rejected to prevent DNS rebinding."));

    private ConnectionDirectives() {}
}
