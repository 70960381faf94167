package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.task.BackgroundFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scatter-gather over the links of a node. Proxies accept no connections from other processes, so these links are the
 * only way to reach them. A process without a link counts as down and is omitted. Thread-safe.
 */
public final class Queries {
    /** The answer of a process that has a link but does not respond in time. */
    public static final byte[] NO_ANSWER = ReplyBytes.error("ERR a node or proxy did not answer; try again");

    public static final int TIMEOUT_MILLIS = 1_000;

    private final Broker broker;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Asked, CompletableFuture<byte[]>> asked = new ConcurrentHashMap<>();
    private volatile Function<Args, CompletableFuture<byte[]>> local =
            _ -> CompletableFuture.completedFuture(NO_ANSWER);

    private record Asked(Peer peer, long id) {}

    Queries(Broker broker) {
        this.broker = broker;
    }

    /** Sets the function that answers for this process. An empty answer is omitted. */
    public void answerWith(Function<Args, CompletableFuture<byte[]>> function) {
        local = function;
    }

    /** Returns the answer of this process. */
    public CompletableFuture<byte[]> answer(Args query) {
        return CompletableFuture.completedFuture(query).thenCompose(local).exceptionally(failure -> {
            BackgroundFailures.record("query of another process", failure);
            return NO_ANSWER;
        });
    }

    /** Returns the answers of the linked processes, or none if they are not {@code awaited}. */
    public CompletableFuture<List<byte[]>> askPeers(Args query, boolean awaited) {
        return gather(send(query, awaited, null));
    }

    private List<CompletableFuture<byte[]>> send(Args query, boolean awaited, @Nullable Peer except) {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        long id = awaited ? lastId.incrementAndGet() : 0;
        synchronized (broker) {
            for (Peer peer : broker.peers()) {
                if (peer.equals(except)) {
                    continue;
                }
                RequestBytes.appendArguments(query, peer.send(Event.QUERY, query.count(), id));
                if (awaited) {
                    Asked key = new Asked(peer, id);
                    CompletableFuture<byte[]> answer = new CompletableFuture<>();
                    asked.put(key, answer);
                    answers.add(answer.completeOnTimeout(NO_ANSWER, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                            .whenComplete((_, _) -> asked.remove(key)));
                }
            }
        }
        return answers;
    }

    private static CompletableFuture<List<byte[]>> gather(List<CompletableFuture<byte[]>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> answers.stream()
                        .map(CompletableFuture::join)
                        .filter(answer -> answer.length > 0)
                        .toList());
    }

    /** Answers the ASK of a proxy. */
    void ask(Peer proxy, Args args) {
        long id = args.number(3);
        Args query = RequestBytes.copy(RequestBytes.tail(args, 4));
        List<CompletableFuture<byte[]>> answers = send(query, id != 0, proxy);
        answers.add(answer(query));
        var _ = gather(answers).thenAccept(all -> {
            synchronized (broker) {
                if (id != 0 && proxy.linked) {
                    all.forEach(proxy.send(Event.ANSWERS, all.size(), id)::bulk);
                }
            }
        });
    }

    void answered(Peer peer, Args args) {
        CompletableFuture<byte[]> answer = asked.get(new Asked(peer, args.number(3)));
        if (answer != null) {
            answer.complete(args.copy(4));
        }
    }

    void disconnected(Peer peer) {
        asked.forEach((key, answer) -> {
            if (key.peer.equals(peer)) {
                answer.complete(new byte[0]);
            }
        });
    }
}
