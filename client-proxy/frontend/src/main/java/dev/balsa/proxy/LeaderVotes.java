package dev.balsa.proxy;

import dev.balsa.proto.resp.RespReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Determines group leaders from the {@code CLUSTER SLOTS} replies of several nodes. A node that names itself as leader
 * counts twice, so that the leader's own reply is not outvoted by two stale replies. Thread-safe (synchronized).
 */
final class LeaderVotes {
    /** The leader of a slot range, as reported by one node. */
    private record Vote(int first, int last, String leader, int weight) {}

    private final List<Vote> votes = new ArrayList<>();
    private int voters;

    /** The number of nodes that have replied. */
    synchronized int voters() {
        return voters;
    }

    /** Adds a node's reply. Malformed replies are ignored. */
    synchronized void add(String node, byte[] bytes) {
        try {
            if (RespReply.parse(bytes) instanceof RespReply.Array ranges) {
                voters++;
                for (RespReply range : ranges.items()) {
                    add(node, range);
                }
            }
        } catch (IllegalArgumentException _) {
            // The node runs an incompatible release; rely on the other replies.
        }
    }

    private void add(String node, RespReply reply) {
        boolean known = reply instanceof RespReply.Array range
                && range.items().size() > 2
                && range.items().get(0) instanceof RespReply.Int
                && range.items().get(1) instanceof RespReply.Int
                && range.items().get(2) instanceof RespReply.Array leader
                && leader.items().size() > 1
                && leader.items().get(1) instanceof RespReply.Int;
        if (!known) {
            return;
        }
        List<RespReply> items = ((RespReply.Array) reply).items();
        List<RespReply> leader = ((RespReply.Array) items.get(2)).items();
        String host = Topology.text(leader.get(0));
        String address = host + ":" + ((RespReply.Int) leader.get(1)).value();
        votes.add(new Vote(
                (int) ((RespReply.Int) items.get(0)).value(),
                (int) ((RespReply.Int) items.get(1)).value(),
                address,
                address.equals(node) ? 2 : 1));
    }

    /** Returns the slot's leader with the most votes, or an empty string if there are no votes. */
    synchronized String leaderOf(int slot) {
        Map<String, Integer> weights = new HashMap<>();
        String best = "";
        for (Vote vote : votes) {
            if (slot >= vote.first && slot <= vote.last && !vote.leader.startsWith(":")) {
                int weight = weights.merge(vote.leader, vote.weight, Integer::sum);
                if (best.isEmpty() || weight > weights.getOrDefault(best, 0)) {
                    best = vote.leader;
                }
            }
        }
        return best;
    }
}
