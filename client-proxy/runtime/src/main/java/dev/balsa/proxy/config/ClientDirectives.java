package dev.balsa.proxy.config;

import static dev.balsa.proxy.config.Directive.live;

import dev.balsa.proxy.config.Kind.Bytes;
import dev.balsa.proxy.config.Kind.OutputLimits;
import dev.balsa.proxy.config.Kind.Whole;
import java.util.List;

/** The limits on clients that nodes and proxies share. CONFIG SET on a proxy changes them on both. Immutable. */
public final class ClientDirectives {
    private static final long MIB = 1L << 20;

    public static final List<Directive> ALL = List.of(
            live(
                    "maxclients",
                    new Whole(1, (1L << 32) - 1),
                    "10000",
                    "Maximum number of client connections. It is lowered if the limit on open files is too small."),
            live(
                    "timeout",
                    new Whole(0, Integer.MAX_VALUE),
                    "0",
                    "Idle time in seconds after which a client is disconnected; 0 disables the timeout."),
            live(
                    "proto-max-bulk-len",
                    new Bytes(MIB, Long.MAX_VALUE),
                    "536870912",
                    "Maximum size of one command argument in bytes; capped at 2gb. The heap size can impose a lower"
                            + " limit: see command-max-bytes."),
            live(
                    "client-query-buffer-limit",
                    new Bytes(MIB, Long.MAX_VALUE),
                    "1073741824",
                    "Maximum size of one command in bytes; capped at 4gb. The heap size can impose a lower limit: see"
                            + " command-max-bytes."),
            live(
                    "client-output-buffer-limit",
                    new OutputLimits(),
                    "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60",
                    "Limits on unread replies, for each client class: class, hard limit in bytes, soft limit in bytes,"
                            + " seconds. A client is disconnected when it exceeds the hard limit, or the soft limit"
                            + " for that many seconds."),
            live(
                    "client-subscriptions-max",
                    new Whole(0, Integer.MAX_VALUE),
                    "100000",
                    "Maximum number of channels and patterns that one client may subscribe to."),
            live(
                    "tracking-table-max-keys",
                    new Whole(0, Long.MAX_VALUE),
                    "1000000",
                    "Maximum number of keys tracked for client-side caching (CLIENT TRACKING)."),
            live(
                    "client-unanswered-max",
                    new Whole(1, 1 << 20),
                    "4096",
                    "Maximum number of commands in flight on one connection. At the limit, the server stops reading"
                            + " from it."),
            live(
                    "route-timeout-millis",
                    new Whole(0, 3_600_000),
                    "5000",
                    "Maximum time in milliseconds that a command waits for a leader before it fails with CLUSTERDOWN."
                            + " Slow elections extend it."),
            live(
                    "busy-wait-millis",
                    new Whole(0, 3_600_000),
                    "1000",
                    "Maximum time in milliseconds that a command waits for an overloaded group before it fails with"
                            + " TRYAGAIN."));

    private ClientDirectives() {}
}
