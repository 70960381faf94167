package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** All links of a process to nodes. Thread-safe: links belong to the loop that uses them. */
public final class Upstreams implements AutoCloseable {
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final ConcurrentHashMap<EventLoop, LoopLinks> loops = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, Integer> held = new ConcurrentHashMap<>();
    private volatile long resumeMillis;

    public Upstreams(UpstreamSettings settings, LeaderSource leaders) {
        this.settings = settings;
        this.leaders = leaders;
    }

    /** Follows how long writes wait to hear what became of them when their leader is lost; 0: they do not. */
    public void follow(Settings of) {
        of.onChange("write-recovery-timeout-millis", value -> {
            resumeMillis = Long.parseLong(value);
            return null;
        });
    }

    long resumeMillis() {
        return resumeMillis;
    }

    /** So many more links number writes of a group, or ask what became of them. Any loop. */
    void held(int group, int more) {
        held.merge(group, more, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Whether links have, or may have, writes of the group under way: who leads it here lets them end first. */
    public boolean holds(int group) {
        return !held.isEmpty() && held.containsKey(group);
    }

    /** The group is led in this process by now: no link has writes for it. From any loop. */
    void leave(int group) {
        loops.forEach((loop, links) -> loop.execute(() -> links.leave(group, "")));
    }

    /** Reaches a group's leader, whoever that is at the time. */
    public Backend group(int group) {
        return new RemoteBackend(group, this, leaders);
    }

    /**
     * Asks a node a question of this process's own, from any thread. A node that lives answers it soon.
     *
     * @param address cluster address {@code host:port}
     * @return the reply's bytes in RESP2, an error reply too; fails if there is none
     */
    public CompletableFuture<byte[]> ask(EventLoop loop, String address, Args args) {
        return ask(loop, address, args, 2, Lane.CONTROL);
    }

    /** As {@link #ask(EventLoop, String, Args)}, for what may take long, and in the given RESP version. */
    public CompletableFuture<byte[]> command(EventLoop loop, String address, Args args, int protocol) {
        return ask(loop, address, args, protocol, Lane.ADMIN);
    }

    /** Asks a node for what may wait there, on a link of its own; on the request's loop. */
    public void wait(String address, Request request, Args args) {
        request.waits();
        of(request.loop()).blocking().submit(address, request, args, -1, false);
    }

    /** What {@link #wait(String, Request, Args)} was asked for is to wait no longer. */
    public void unblock(Request request) {
        of(request.loop()).blocking().unblock(request);
    }

    private CompletableFuture<byte[]> ask(EventLoop loop, String address, Args args, int protocol, Lane lane) {
        if (loop.inEventLoop()) {
            return of(loop).ask(address, args, protocol, lane);
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        loop.execute(() -> {
            var _ = of(loop).ask(address, args, protocol, lane).whenComplete((bytes, failure) -> {
                if (failure == null) {
                    answer.complete(bytes);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        });
        return answer;
    }

    LoopLinks of(EventLoop loop) {
        LoopLinks links = loops.get(loop);
        return links != null ? links : loops.computeIfAbsent(loop, l -> new LoopLinks(l, settings, leaders, this));
    }

    /** Closes all links; what is in flight is answered. */
    @Override
    public void close() {
        loops.forEach((loop, links) -> {
            if (!loop.isShuttingDown()) {
                loop.execute(links::closeAll);
            }
        });
    }
}
