package dev.balsa.node.moving;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.SlotOwners;
import dev.balsa.node.engine.shared.GroupPlan;
import dev.balsa.node.engine.shared.SlotStates.Outcome;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Backend;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.List;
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
    private static final int TIMEOUT_SECONDS = 20;

    SlotOwners owners() {
        return leaders.owners();
    }

    /** Has a group run a command; fails if it is refused, or nobody knows what became of it. */
    public CompletableFuture<RespReply> ask(int group, List<byte[]> words) {
        Backend backend = backends.apply(group);
        return backend == null ? CompletableFuture.failedFuture(new IOException("there is no group " + group))
                : GroupQuestion.ask(backend, loop, words);
    }

    /** Has the first group keep the map that follows this one; false: somebody else was faster. */
    boolean follow(ClusterMap changed) throws IOException, InterruptedException {
        return isDone(ask(0, words("BALSA", "SETMAP", ClusterMapCodec.encode(changed.next()))));
    }

    /** As {@link #follow}, of what is wished of the groups. */
    boolean set(GroupPlan next) throws IOException, InterruptedException {
        return isDone(ask(0, words("BALSA", "SETGROUPS", next.toBytes())));
    }

    private static boolean isDone(CompletableFuture<RespReply> answer) throws IOException, InterruptedException {
        return get(answer) instanceof RespReply.Array(List<RespReply> items)
                && items.getFirst() instanceof RespReply.Int(long done) && done == 1;
    }

    /** Waits for an answer. */
    public static <T> T get(CompletableFuture<T> answer) throws IOException, InterruptedException {
        return get(answer, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
    }

    static <T> T get(CompletableFuture<T> answer, long millis) throws IOException, InterruptedException {
        try {
            return answer.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() == null ? e.toString() : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + millis + " ms", e);
        }
    }

    static long number(CompletableFuture<RespReply> answer) throws IOException, InterruptedException {
        return get(answer) instanceof RespReply.Int(long value) ? value : -1;
    }

    static Outcome outcome(CompletableFuture<RespReply> answer) throws IOException, InterruptedException {
        return outcome(answer, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
    }

    static Outcome outcome(CompletableFuture<RespReply> answer, long millis) throws IOException, InterruptedException {
        if (get(answer, millis) instanceof RespReply.Simple(String text)) {
            return Outcome.valueOf(text);
        }
        throw new IOException("an answer that was not expected");
    }
}
