package dev.balsa.node.reshard;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.SlotOwners;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outcome;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * All groups of the cluster, wherever they are led. Thread-safe.
 *
 * @param backends bring commands to the leader of a group
 * @param loop any, for what has none of its own
 * @param mayMove whether slots may move now: not if a power failure could take from the target's log what the source's
 *     relies on, and not while somebody reads a group's changes by a key in one of its slots
 */
public record Groups(LeaderTable leaders, IntFunction<@Nullable Backend> backends, EventLoop loop,
        BooleanSupplier mayMove) {
    /** Why {@code mayMove} says no. */
    public static final String MAY_NOT_MOVE = "slots move only while appendfsync is 'always' and feed-max-bytes 0";
    static final long TIMEOUT_MILLIS = 20_000;
    private static final int LEADER_SECONDS = 10;
    private static final int LOOK_MILLIS = 100;

    SlotOwners owners() {
        return leaders.owners();
    }

    /** Has a group run a command; fails if it is refused, or nobody knows what became of it. */
    public CompletableFuture<RespReply> ask(int group, List<byte[]> words) {
        Backend backend = backends.apply(group);
        return backend == null ? CompletableFuture.failedFuture(new IOException("there is no group " + group))
                : InternalRequest.ask(backend, loop, words);
    }

    /** Has the first group keep the map that follows this one; false: somebody else was faster. */
    public boolean follow(ClusterMap changed) throws IOException, InterruptedException {
        return isDone(ask(0, words("BALSA", "SETMAP", ClusterMapCodec.encode(changed.next()))));
    }

    /** As {@link #follow}, of what is wished of the groups. */
    public boolean set(ClusterSpec next) throws IOException, InterruptedException {
        return isDone(ask(0, words("BALSA", "SETGROUPS", next.toBytes())));
    }

    private static boolean isDone(CompletableFuture<RespReply> answer) throws IOException, InterruptedException {
        return get(answer) instanceof RespReply.Array(List<RespReply> items)
                && items.getFirst() instanceof RespReply.Int(long done) && done == 1;
    }

    /** Waits for an answer. */
    public static <T> T get(CompletableFuture<T> answer) throws IOException, InterruptedException {
        return get(answer, TIMEOUT_MILLIS);
    }

    public static <T> T get(CompletableFuture<T> answer, long millis) throws IOException, InterruptedException {
        try {
            return answer.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() == null ? e.toString() : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + millis + " ms", e);
        }
    }

    /** -1 if it is none. */
    public static long number(RespReply answer) {
        return answer instanceof RespReply.Int(long value) ? value : -1;
    }

    static Outcome outcome(RespReply answer) throws IOException {
        if (answer instanceof RespReply.Simple(String text)) {
            return Outcome.valueOf(text);
        }
        throw new IOException("an answer that was not expected");
    }

    /** Map and wishes; waits while the first group changes its leader, or is still taking this node in. */
    static ClusterMetadata newest(HostedGroup first) throws IOException, InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_SECONDS);
        while (true) {
            try {
                return get(first.newest(ReplicaState::cluster));
            } catch (IOException e) {
                if (System.nanoTime() - until > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
    }

    /** The map that belongs to a state of the first group. */
    public ClusterMap map(ClusterMetadata state) {
        return state.map().epoch() == 0 ? leaders.map() : ClusterMapCodec.decode(state.map().bytes());
    }

    /** The map after everything that is committed by now, by the first group's replica among those of this node. */
    public ClusterMap newestMap(List<HostedGroup> hosted) throws IOException, InterruptedException {
        HostedGroup first = hosted.stream().filter(each -> each.spec().id() == 0).findFirst().orElseThrow();
        return map(get(first.newest(ReplicaState::cluster)));
    }

    /** What groups say of their slots, after everything that is committed by now. */
    public Map<ClusterMap.Group, SlotReport> shown(ClusterMap map) throws IOException, InterruptedException {
        Map<ClusterMap.Group, SlotReport> all = new LinkedHashMap<>();
        for (ClusterMap.Group group : map.groups()) {
            all.put(group, SlotReport.of(group, get(ask(group.id(), words("BALSA", "SLOTS", "SHOW")))));
        }
        return all;
    }

    /** Has a group send those of these slots that it has to another. */
    public void order(ClusterMap.Group source, int target, BitSet slots) throws IOException, InterruptedException {
        get(ask(source.id(),
                words("BALSA", "SLOTS", "ORDER", Slots.text(source.slotSet()), target, Slots.text(slots))));
    }
}
