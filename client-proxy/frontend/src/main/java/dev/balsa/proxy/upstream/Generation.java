package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.RespReply;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recovery generation of a process. A recovery from a lost quorum moves log indexes, terms, epochs and versions
 * back, so they are comparable only within one generation. Every link therefore asks its node for the generation in the
 * handshake, and closes if it differs. A process enters a later generation only by discarding its state. Thread-safe.
 */
public final class Generation {
    /** The generation of a proxy before its first link. */
    public static final long UNKNOWN = -1;

    private static final Logger log = LoggerFactory.getLogger(Generation.class);

    private final AtomicLong own;
    private final CompletableFuture<Later> later = new CompletableFuture<>();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** A later generation, and the cluster address of a node that has it. */
    public record Later(long number, String address) {}

    public Generation(long number) {
        own = new AtomicLong(number);
    }

    /** Completes, on an event loop, when a node reports a later generation. */
    public CompletableFuture<Later> later() {
        return later;
    }

    /** Takes a node's reply to BALSA GENERATION. Returns null if the link may be used, or else the reason. */
    @Nullable
    String check(String address, RespReply reply) {
        if (reply instanceof RespReply.Error(String line) && !line.startsWith("ERR unknown")) {
            return line;
        }
        if (!(reply instanceof RespReply.Int(long theirs))) {
            // An older release does not report its generation.
            return null;
        }
        long ours = own.updateAndGet(known -> known == UNKNOWN ? theirs : known);
        if (theirs == ours) {
            reported.remove(address);
            return null;
        }
        String reason = "it has recovery generation " + theirs + ", and this process has " + ours;
        if (reported.add(address)) {
            log.warn(
                    "refusing links to {}: {}. If the cluster was created again, restart its proxies", address, reason);
        }
        if (theirs > ours) {
            later.complete(new Later(theirs, address));
        }
        return reason;
    }
}
