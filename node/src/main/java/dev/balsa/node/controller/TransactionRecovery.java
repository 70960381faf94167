package dev.balsa.node.controller;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.reshard.Groups;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.node.state.TransactionTable.Change;
import dev.balsa.node.state.TransactionTable.Outcome;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers orphaned cross-group transactions in the groups that this node leads, by the protocol of {@link
 * TransactionTable}. The controller keeps no state that the next leader needs. Called by one thread; its steps run on
 * others.
 */
public final class TransactionRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);
    /** A front that lives is done long before. */
    private static final long RETURN_MILLIS = 1_000;
    private static final int CHANGE_WORDS = 5;
    private static final int SELDOM = 16;

    private final List<HostedGroup> hosted;
    private final Groups groups;
    private final Set<Integer> busy = ConcurrentHashMap.newKeySet();
    /** When a command was first seen in a group that this node leads. */
    private final Map<Place, Long> seen = new HashMap<>();
    private int looks;

    private record Place(int group, long id) {}

    /** What a group has lent, and what has run there. */
    private record Seen(SortedMap<Long, TransactionTable.Terms> lent, SortedMap<Long, Outcome> settled,
            boolean allowed) {
        static Seen of(TransactionTable transactions) {
            return new Seen(transactions.borrowers(), new TreeMap<>(transactions.committed()), transactions.seen());
        }

        long timeoutNanos(long id) {
            TransactionTable.Terms terms = lent.get(id);
            return TimeUnit.MILLISECONDS.toNanos(terms == null ? RETURN_MILLIS : terms.timeoutMillis());
        }

        Set<Long> ids() {
            Set<Long> ids = new HashSet<>(lent.keySet());
            ids.addAll(settled.keySet());
            return ids;
        }
    }

    /** @param hosted the groups that have a replica here; they come and go */
    public TransactionRecovery(List<HostedGroup> hosted, Groups groups) {
        this.hosted = hosted;
        this.groups = groups;
    }

    /** Called some times a second. */
    public void reconcile() {
        // Where there is one group, something may be left from when there were more.
        boolean several = groups.leaders().map().groups().size() > 1;
        if (!several && ++looks % SELDOM != 0) {
            return;
        }
        for (HostedGroup group : hosted) {
            int id = group.spec().id();
            if (group.raft().leadership().isLeader() && busy.add(id)) {
                var _ = group.between(now -> Seen.of(now.transactions())).whenComplete((found, failure) -> {
                    if (failure == null && several && !found.allowed && !group.raft().leadsAlone()) {
                        // While all members answer: the first such command may come when one is down.
                        var _ = groups.ask(id, words("BALSA", "SETTLED")).whenComplete((_, _) -> busy.remove(id));
                    } else if (failure != null || found.ids().isEmpty() && !knows(id)) {
                        busy.remove(id);
                    } else {
                        Thread.ofVirtual().name("balsa-loans-" + id).start(() -> end(id, found));
                    }
                });
            }
        }
    }

    private boolean knows(int group) {
        synchronized (seen) {
            return seen.keySet().stream().anyMatch(place -> place.group == group);
        }
    }

    /** Those whose front has had its time. */
    private Set<Long> old(int group, Seen found) {
        Set<Long> there = found.ids();
        long now = System.nanoTime();
        Set<Long> old = new HashSet<>();
        synchronized (seen) {
            seen.keySet().removeIf(place -> place.group == group && !there.contains(place.id));
            for (long id : there) {
                if (now - seen.computeIfAbsent(new Place(group, id), _ -> now) > found.timeoutNanos(id)) {
                    old.add(id);
                }
            }
        }
        return old;
    }

    private void end(int group, Seen found) {
        try {
            for (long id : old(group, found)) {
                TransactionTable.Terms terms = found.lent.get(id);
                if (terms != null) {
                    takeBack(group, id, terms.coordinatorGroup());
                }
                Outcome outcome = found.settled.get(id);
                if (outcome != null) {
                    giveBack(group, id, outcome);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("group {}: what is on loan is looked after again: {}", group, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            busy.remove(group);
        }
    }

    /** The lender asks what became of the command. */
    private void takeBack(int participant, long id, int home) throws IOException, InterruptedException {
        List<byte[]> words = words("BALSA", "RETURN", id);
        if (!hasEnded(home)
                && Groups.get(groups.ask(home, words("BALSA", "OUTCOME", id))) instanceof RespReply.Array(var parts)
                && parts.get(1) instanceof RespReply.Array(List<RespReply> changes)) {
            for (int i = 0; i < changes.size(); i += CHANGE_WORDS) {
                if (new String(bytes(changes.get(i)), StandardCharsets.US_ASCII)
                        .equals(Integer.toString(participant))) {
                    changes.subList(i + 1, i + CHANGE_WORDS).forEach(word -> words.add(bytes(word)));
                }
            }
        }
        Groups.get(groups.ask(participant, words));
        LOG.info("group {} has back what it had lent to a command in group {} whose client is gone", participant, home);
    }

    private static byte[] bytes(RespReply word) {
        return word instanceof RespReply.Bulk(byte[] bytes) ? bytes : new byte[0];
    }

    /** A group ends only when all its lenders have back what it has changed. */
    private boolean hasEnded(int home) throws IOException, InterruptedException {
        return groups.newestMap(hosted).group(home) == null;
    }

    /** The home brings its lenders what they have lent. */
    private void giveBack(int home, long id, Outcome outcome) throws IOException, InterruptedException {
        for (int participant : outcome.participants()) {
            List<byte[]> words = words("BALSA", "RETURN", id);
            for (Change change : outcome.changes()) {
                if (change.participant() == participant) {
                    words.addAll(words(change.database(), change.key(), change.deadlineMillis(), change.value()));
                }
            }
            if (groups.leaders().map().group(participant) != null || !hasEnded(participant)) {
                Groups.get(groups.ask(participant, words));
            }
        }
        Groups.get(groups.ask(home, words("BALSA", "SETTLED", "UNHEARD", id)));
    }
}
