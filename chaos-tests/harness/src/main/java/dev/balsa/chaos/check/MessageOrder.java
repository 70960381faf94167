package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks Pub/Sub delivery. {@code publish n}, once per value, returns {@code [n session]}, and {@code listen} returns
 * {@code {:session s, :messages [n …]}}. A session is one connection. It must receive no message twice, none whose
 * publish failed or never happened, and the messages of each publisher session in order (session 0 has no order
 * guarantee). Every message that is published while a session is subscribed must arrive, whatever the faults, unless
 * the session ends first. A message counts as lost when the session receives a later one of the same publisher, or has
 * lasted for another {@link #LATE_NANOS} without faults. Stateless.
 */
public final class MessageOrder implements Checker {
    public static final long NO_ORDER = 0;
    /** Faults that delay no message. */
    private static final Set<String> HARMLESS =
            Set.of("transfer", "snapshot", "cut", "half-command", "proxy-kill", "clock-jump", "clock-strobe");

    private static final long LATE_NANOS = 5_000_000_000L;
    private static final int SHOWN_MAX = 20;
    private static final Comparator<Pair> BY_END = Comparator.comparingLong(Pair::endIndex);

    /** A subscriber's connection, with the messages it received and when. */
    private record Session(List<Pair> listens, Map<Value, Pair> received) {
        /** Returns the previous listen of the session, or the same one if it is the first. */
        Pair before(Pair listen) {
            return listens.get(Math.max(0, Collections.binarySearch(listens, listen, BY_END) - 1));
        }
    }

    private record Span(long fromNanos, long untilNanos) {}

    @Override
    public Verdict check(History history) {
        Map<Value, Pair> published = new HashMap<>();
        Map<Value, Session> sessions = new LinkedHashMap<>();
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        List<Pair> listens = new ArrayList<>();
        for (Pair pair : history.pairs()) {
            if (pair.f().equals("publish")) {
                published.put(pair.invoke().value(), pair);
            } else if (pair.ok()) {
                listens.add(pair);
            }
        }
        listens.sort(BY_END);
        for (Pair listen : listens) {
            Session session = sessions.computeIfAbsent(
                    listen.value().get("session"), s -> new Session(new ArrayList<>(), new HashMap<>()));
            session.listens.add(listen);
            for (Value message : listen.value().get("messages").asList()) {
                Pair before = session.received.putIfAbsent(message, listen);
                if (before != null) {
                    anomalies.add(new Verdict.Anomaly(
                            "duplicate", Edn.write(message) + " was delivered twice", List.of(before, listen)));
                }
                strangers(message, published.get(message), listen, anomalies);
            }
        }
        int received = 0;
        for (Session session : sessions.values()) {
            received += session.received.size();
            order(session, published, anomalies);
        }
        int due = lost(history, sessions, published, anomalies);
        return Verdict.of(
                published.size() + " published, " + received + " received in " + sessions.size() + " sessions, " + due
                        + " had to arrive",
                anomalies.subList(0, Math.min(SHOWN_MAX, anomalies.size())));
    }

    private static void strangers(Value message, @Nullable Pair publish, Pair listen, List<Verdict.Anomaly> anomalies) {
        if (publish == null) {
            anomalies.add(
                    new Verdict.Anomaly("unexpected", Edn.write(message) + " was never published", List.of(listen)));
        } else if (publish.failed()) {
            anomalies.add(new Verdict.Anomaly(
                    "unexpected",
                    Edn.write(message) + " was delivered, but its publish failed",
                    List.of(publish, listen)));
        } else if (listen.endIndex() < publish.startIndex()) {
            anomalies.add(new Verdict.Anomaly(
                    "unexpected",
                    Edn.write(message) + " was delivered before it was published",
                    List.of(listen, publish)));
        }
    }

    /** Checks that the messages of each publisher session arrive in increasing order. */
    private static void order(Session session, Map<Value, Pair> published, List<Verdict.Anomaly> anomalies) {
        Map<Value, Value> last = new HashMap<>();
        for (Pair listen : session.listens) {
            for (Value message : listen.value().get("messages").asList()) {
                Pair publish = published.get(message);
                if (publish == null || !publish.ok() || publisher(publish).asLong() == NO_ORDER) {
                    continue;
                }
                Value before = last.put(publisher(publish), message);
                Pair earlier = before == null ? null : published.get(before);
                Pair received = before == null ? null : session.received.get(before);
                if (before != null && earlier != null && received != null && before.asLong() > message.asLong()) {
                    anomalies.add(new Verdict.Anomaly(
                            "out of order",
                            Edn.write(message) + " was delivered after " + Edn.write(before) + " of the same publisher",
                            List.of(publish, earlier, received, listen)));
                }
            }
        }
    }

    private static Value publisher(Pair publish) {
        return publish.value().asList().getLast();
    }

    /** Returns the number of deliveries that were due. */
    private static int lost(
            History history,
            Map<Value, Session> sessions,
            Map<Value, Pair> published,
            List<Verdict.Anomaly> anomalies) {
        List<Span> breaks = breaks(history);
        Set<Value> reported = new HashSet<>();
        int due = 0;
        for (Session session : sessions.values()) {
            Pair last = session.listens.getLast();
            Map<Value, Long> newest = new HashMap<>();
            session.received.keySet().stream()
                    .map(published::get)
                    .filter(publish -> publish != null && publish.ok())
                    .forEach(publish -> newest.merge(publisher(publish), publish.startIndex(), Math::max));
            newest.remove(Value.of(NO_ORDER));
            for (Map.Entry<Value, Pair> one : published.entrySet()) {
                Pair publish = one.getValue();
                if (!publish.ok()
                        || publish.startIndex() < session.listens.getFirst().endIndex()) {
                    continue;
                }
                Pair received = session.received.get(one.getKey());
                boolean passed = newest.getOrDefault(publisher(publish), -1L) > publish.startIndex()
                        && !endsSoonAfterPowerFailure(history, publish, last);
                Pair missed = received == null ? last : session.before(received);
                boolean late = calmNanos(breaks, publish.endNanos(), missed.startNanos()) > LATE_NANOS;
                due += received != null || passed || late ? 1 : 0;
                if ((late || passed && received == null) && reported.add(one.getKey())) {
                    anomalies.add(new Verdict.Anomaly(
                            received == null ? "lost" : "late",
                            Edn.write(one.getKey())
                                    + " was published while a session was subscribed, and "
                                    + (received == null ? "never arrived" : "arrived late"),
                            List.of(publish, received == null ? last : received)));
                }
            }
        }
        return due;
    }

    /** A process learns only from a timeout that a machine has lost power twice, and closes its subscribers then. */
    private static boolean endsSoonAfterPowerFailure(History history, Pair publish, Pair lastListen) {
        return lastListen.startNanos() - publish.endNanos() < LATE_NANOS
                && history.faults().stream()
                        .anyMatch(fault -> fault.f().startsWith("power-")
                                && Math.abs(fault.nanos() - publish.endNanos()) < LATE_NANOS);
    }

    /** Returns the part of an interval in which no fault was in effect. */
    private static long calmNanos(List<Span> breaks, long from, long until) {
        long calm = 0;
        long at = from;
        for (Span span : breaks) {
            calm += Math.max(0, Math.min(span.fromNanos, until) - at);
            at = Math.max(at, span.untilNanos);
        }
        return calm + Math.max(0, until - at);
    }

    /** Returns the intervals in which messages may be delayed, in the order of their starts. */
    private static List<Span> breaks(History history) {
        List<Span> breaks = new ArrayList<>();
        Map<String, Long> open = new HashMap<>();
        Map<String, Long> begun = new HashMap<>();
        for (Op op : history.faults()) {
            String name = op.f().startsWith("heal-") ? op.f().substring("heal-".length()) : op.f();
            if (HARMLESS.contains(name)) {
                continue;
            }
            if (op.f().equals(name)) {
                begun.put(name, open.computeIfAbsent(name, _ -> op.nanos()));
            } else {
                // A heal is recorded twice: when the processes are started, and when they have elected leaders, which
                // may be many seconds later.
                open.remove(name);
                breaks.add(new Span(begun.getOrDefault(name, 0L), op.nanos()));
            }
        }
        open.values().forEach(from -> breaks.add(new Span(from, Long.MAX_VALUE)));
        breaks.sort(Comparator.comparingLong(Span::fromNanos));
        return breaks;
    }
}
