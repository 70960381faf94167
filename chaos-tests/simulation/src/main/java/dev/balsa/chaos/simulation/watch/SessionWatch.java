package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.state.SessionTable;
import dev.balsa.proto.internal.SessionMessages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Checks that the recovery of a client session returns the replies that its writes had, and does not give up early. */
public final class SessionWatch {
    /** After this time, a link without a session asks for one again, by any clock. */
    private static final long ASKS_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** The sessions that a recovery has not found, because they had expired. */
    private final Set<Long> unknown = new HashSet<>();

    private long refusedNanos = -ASKS_AGAIN_NANOS;

    /** The hashes of the replies in one process, which may differ from those of other replicas. */
    private static final class Hashes {
        final Map<Long, Map<Long, Integer>> bySession = new HashMap<>();

        static Map<Long, Integer> of(long session) {
            return SimulatedProcess.current()
                    .local(Hashes.class, Hashes::new)
                    .bySession
                    .computeIfAbsent(session, _ -> new HashMap<>());
        }
    }

    private static SessionWatch current() {
        return Scheduler.current().service(SessionWatch.class);
    }

    /** Returns an empty string unless a link may still be without a session. */
    public String recentRefusal() {
        return Scheduler.current().nanos() - refusedNanos < ASKS_AGAIN_NANOS ? "a session was refused" : "";
    }

    /** {@code OutboundSession.begin} begins. */
    public static void begin(Object session, boolean accepted) {
        if (!accepted) {
            current().refusedNanos = Scheduler.current().nanos();
        }
    }

    /** {@code SessionTable.Session.ran} begins. */
    public static void ran(Object session, long number, byte[] reply, int length, long nowMillis) {
        if (length >= 0 && length <= reply.length) {
            Hashes.of((long) Fields.read(session, "id")).put(number, hash(reply, length));
        }
    }

    private static int hash(byte[] reply, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(reply, 0, length);
        return (int) checksum.getValue();
    }

    /** The substitute for {@link SessionTable#resume}. */
    public static long resume(SessionTable table, long id, long from, long nowMillis, SessionTable.Replies to) {
        long forgotten = table.resume(id, from, nowMillis, (number, reply) -> {
            Integer original = Hashes.of(id).get(number);
            if (reply != null && original != null && original != hash(reply, reply.length)) {
                Violation.report("the recovery of a session returns another reply than write " + number + " had");
            }
            to.ran(number, reply);
        });
        if (forgotten < 0) {
            current().unknown.add(id);
        }
        return forgotten;
    }

    /** {@code SessionRecovery.Recovery.end} begins. */
    public static void end(Object recovery, SessionMessages.@Nullable Recovered recovered) {
        if (recovered == null
                && (long) Fields.read(recovery, "deadlineNanos")
                                - SimulatedProcess.current().machine().nanos()
                        > 0
                && !(boolean) Fields.read(recovery, "this$0", "closed")
                && !current().unknown.contains((long) Fields.read(recovery, "session"))) {
            Violation.report(
                    SimulatedProcess.current().name() + " gives up the recovery of a session before its timeout");
        }
    }
}
