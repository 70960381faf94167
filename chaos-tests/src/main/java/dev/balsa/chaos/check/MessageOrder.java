package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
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
 * guarantee). A message published while a session is subscribed must arrive within {@link #LATE_NANOS}, unless a fault
 * breaks the connections that carry it. Stateless.
 */
public final class MessageOrder implements Checker {
    /** Faults that break no connection between nodes. */
    private static final Set<String> HARMLESS = Set.of("transfer", "snapshot", "cut", "half-command", "proxy-kill",
            "clock-jump", "clock-strobe");
    /** The time after a fault during which links may still be broken. A silent peer is detected after three seconds. */
    private static final long EXCUSED_NANOS = 10_000_000_000L;
    private static final long LATE_NANOS = 5_000_000_000L;
    private static final int SHOWN_MAX = 20;

    /** A subscriber's connection, with the messages it received and when. */
    private record Session(List<Pair> listens, Map<Value, Pair> heard) {}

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
        listens.sort(Comparator.comparingLong(Pair::endIndex));
        for (Pair listen : listens) {
            Session session = sessions.computeIfAbsent(listen.value().get("session"),
                    s -> new Session(new ArrayList<>(), new HashMap<>()));
            session.listens.add(listen);
            for (Value message : listen.value().get("messages").asList()) {
                Pair before = session.heard.putIfAbsent(message, listen);
                if (before != null) {
                    anomalies.add(new Verdict.Anomaly("duplicate", Edn.write(message) + " was delivered twice",
                            List.of(before, listen)));
                }
                strangers(message, published.get(message), listen, anomalies);
            }
        }
        int heard = 0;
        for (Session session : sessions.values()) {
            heard += session.heard.size();
            order(session, published, anomalies);
        }
        int[] looked = {0, 0};
        lost(history, sessions, published, anomalies, looked);
        return Verdict.of(published.size() + " published, " + heard + " received in " + sessions.size() + " sessions, "
                + looked[0] + " had to arrive, " + looked[1] + " were lost during faults",
                anomalies.subList(0, Math.min(SHOWN_MAX, anomalies.size())));
    }

    private static void strangers(Value message, @Nullable Pair publish, Pair listen,
            List<Verdict.Anomaly> anomalies) {
        if (publish == null) {
            anomalies.add(new Verdict.Anomaly("unexpected", Edn.write(message) + " was never published",
                    List.of(listen)));
        } else if (publish.failed()) {
            anomalies.add(new Verdict.Anomaly(
                    "unexpected", Edn.write(message) + " was delivered, but its publish failed",
                    List.of(publish, listen)));
        } else if (listen.endIndex() < publish.startIndex()) {
            anomalies.add(new Verdict.Anomaly(
                    "unexpected", Edn.write(message) + " was delivered before it was published",
                    List.of(listen, publish)));
        }
    }

    /** Checks that the messages of each publisher session arrive in increasing order. */
    private static void order(Session session, Map<Value, Pair> published, List<Verdict.Anomaly> anomalies) {
        Map<Value, Value> last = new HashMap<>();
        for (Pair listen : session.listens) {
            for (Value message : listen.value().get("messages").asList()) {
                Pair publish = published.get(message);
                if (publish == null || !publish.ok() || publisher(publish).asLong() == 0) {
                    continue;
                }
                Value before = last.put(publisher(publish), message);
                Pair earlier = before == null ? null : published.get(before);
                Pair heard = before == null ? null : session.heard.get(before);
                if (before != null && earlier != null && heard != null && before.asLong() > message.asLong()) {
                    anomalies.add(new Verdict.Anomaly("out of order", Edn.write(message) + " was delivered after "
                            + Edn.write(before) + " of the same publisher", List.of(publish, earlier, heard, listen)));
                }
            }
        }
    }

    private static Value publisher(Pair publish) {
        return publish.value().asList().getLast();
    }

    private static void lost(History history, Map<Value, Session> sessions, Map<Value, Pair> published,
            List<Verdict.Anomaly> anomalies, int[] looked) {
        List<Span> breaks = breaks(history);
        Set<Value> told = new HashSet<>();
        for (Session session : sessions.values()) {
            Pair first = session.listens.getFirst();
            Pair last = session.listens.getLast();
            published.forEach((message, publish) -> {
                long due = publish.endNanos() + LATE_NANOS;
                if (!publish.ok() || publish.startIndex() < first.endIndex() || last.startNanos() < due) {
                    return;
                }
                boolean calm = breaks.stream()
                        .noneMatch(span -> span.fromNanos < due && span.untilNanos > publish.startNanos());
                Pair heard = session.heard.get(message);
                looked[0] += calm ? 1 : 0;
                if (heard == null) {
                    looked[1] += calm ? 0 : 1;
                }
                if (calm && (heard == null || heard.startNanos() > due) && told.add(message)) {
                    anomalies.add(heard == null
                            ? new Verdict.Anomaly("lost", Edn.write(message) + " was published while a session was"
                                    + " subscribed, and never arrived", List.of(publish, last))
                            : new Verdict.Anomaly("late", Edn.write(message) + " was published while a session was"
                                    + " subscribed, and arrived late", List.of(publish, heard)));
                }
            });
        }
    }

    /** Returns the intervals in which messages may be lost. */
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
                // A heal is recorded twice: when the processes are started, and when they serve, which may be many
                // seconds later.
                open.remove(name);
                breaks.add(new Span(begun.getOrDefault(name, 0L), op.nanos() + EXCUSED_NANOS));
            }
        }
        open.values().forEach(from -> breaks.add(new Span(from, Long.MAX_VALUE)));
        return breaks;
    }
}
