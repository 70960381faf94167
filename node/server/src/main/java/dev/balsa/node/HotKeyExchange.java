package dev.balsa.node;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.replica.KeyName;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.tier.NodeTier;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/*
 *     leader ── BALSA HOTKEYS group [database key ...] ──► follower     outside the log; a lost message does no harm
 *            ◄── 1 if its memory is full of data that cannot move ──
 *     leader ◄── BALSA HOTKEYS group [database key ...] ── follower     the reads that the follower has served
 */
/**
 * Keeps the values that a leader's clients read in the memory of its followers, so that a failover does not start with
 * a cold memory. The reply tells the leader when a member with little memory has no room for more keys. In the other
 * direction, it keeps the leader from evicting the keys that only followers read. Thread-safe.
 */
final class HotKeyExchange {
    static final int TICK_MILLIS = 250;

    private final ReplicaRegistry groups;
    private final NodeTier tier;
    private final BooleanSupplier isSmall;
    private final String self;
    private final Supplier<ClusterMap> map;
    private final LeaderTable leaders;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final Set<Link> inFlight = ConcurrentHashMap.newKeySet();

    private record Link(int group, String node) {}

    /**
     * @param isSmall whether this node has less memory than the others
     * @param self the ID of this node
     * @param ask sends a request to a cluster address
     */
    HotKeyExchange(
            ReplicaRegistry groups,
            NodeTier tier,
            BooleanSupplier isSmall,
            String self,
            Supplier<ClusterMap> map,
            LeaderTable leaders,
            BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
        this.groups = groups;
        this.tier = tier;
        this.isSmall = isSmall;
        this.self = self;
        this.map = map;
        this.leaders = leaders;
        this.ask = ask;
    }

    /** Sends a sample to the followers of each group that this node leads, and to the leaders of the others. */
    void tick() {
        ClusterMap now = map.get();
        for (Replica replica : groups) {
            ClusterMap.Group group = now.group(replica.id());
            if (group == null || group.members().size() < 2) {
                continue;
            }
            if (!replica.isLeader()) {
                var _ = replica.takeFollowerReads().thenAccept(keys -> sendToLeader(group, keys));
            } else if (tier.isActive()) {
                var _ = replica.takeHotKeys().thenAccept(keys -> send(replica, now, group, message(group, keys)));
            }
        }
    }

    private static Args message(ClusterMap.Group group, List<KeyName> keys) {
        return InternalCommand.HOT_KEYS.args(
                group.id(),
                keys.stream().map(name -> List.of(name.database(), name.key())).toList());
    }

    private void sendToLeader(ClusterMap.Group group, List<KeyName> keys) {
        ClusterMap.Node leader = keys.isEmpty() ? null : leaders.leader(group.id());
        if (leader == null || leader.id().equals(self)) {
            return;
        }
        Link link = new Link(group.id(), leader.id());
        if (inFlight.add(link)) {
            var _ = ask.apply(leader.clusterAddress(), message(group, keys))
                    .whenComplete((_, _) -> inFlight.remove(link));
        }
    }

    private void send(Replica replica, ClusterMap now, ClusterMap.Group group, Args message) {
        for (String member : group.members()) {
            Link link = new Link(group.id(), member);
            ClusterMap.Node node = now.node(member);
            if (!member.equals(self) && node != null && inFlight.add(link)) {
                var _ = ask.apply(node.clusterAddress(), message).whenComplete((reply, _) -> {
                    inFlight.remove(link);
                    if (reply != null && reply.length > 1 && reply[0] == ':' && reply[1] == '1') {
                        replica.memberIsFull(now.name(member));
                    }
                });
            }
        }
    }

    /** Handles the message of another member, and replies whether this node has no memory for more keys. */
    void receive(AdminCall call) {
        Args args = call.args();
        if (args.number(2) < 0 || args.count() % 2 == 0) {
            call.reply().error("ERR syntax error");
            return;
        }
        List<KeyName> keys = new ArrayList<>();
        for (int i = 3; i + 1 < args.count(); i += 2) {
            if (args.number(i) >= 0 && args.number(i) <= Integer.MAX_VALUE) {
                keys.add(new KeyName((int) args.number(i), args.copy(i + 1)));
            }
        }
        groups.find(args.number(2)).ifPresent(replica -> {
            if (replica.isLeader()) {
                replica.countReads(keys);
            } else if (tier.isActive() && !isSmall.getAsBoolean()) {
                // A small node would only exchange its few resident values all the time.
                replica.warm(keys);
            }
        });
        call.reply().integer(isSmall.getAsBoolean() && tier.isMemoryFull() ? 1 : 0);
    }
}
