package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ExtraWait;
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
    private final ExtraWait extraWait = new ExtraWait();
    private volatile long resumeMillis;

    public Upstreams(UpstreamSettings settings, LeaderSource leaders) {
        this.settings = settings;
        this.leaders = leaders;
    }

    /** Follows the timeout for recovering the outcome of writes after their leader is lost; 0 disables recovery. */
    public void follow(Settings of) {
        of.followNumber("write-recovery-timeout-millis", millis -> resumeMillis = millis);
    }

    public ExtraWait extraWait() {
        return extraWait;
    }

    long resumeMillis() {
        return extraWait.extend(resumeMillis);
    }

    /** Adjusts the number of a group's sessions that are open or being recovered. May be called on any event loop. */
    void held(int group, int more) {
        held.merge(group, more, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Returns whether links may have writes of the group in flight. A local leader waits for them to finish first. */
    public boolean holds(int group) {
        return !held.isEmpty() && held.containsKey(group);
    }

    /** Closes all sessions of a group that this process has started to lead. May be called on any event loop. */
    void leave(int group) {
        loops.forEach((loop, links) -> loop.execute(() -> links.leave(group, "")));
    }

    /** Returns a backend that forwards to the group's current leader. */
    public Backend group(int group) {
        return new RemoteBackend(group, this, leaders);
    }

    /**
     * Sends one of this process's own queries to a node, from any thread. A live node answers it promptly.
     *
     * @param address cluster address {@code host:port}
     * @return the reply in RESP2, which may be an error reply; fails if there is no reply
     */
    public CompletableFuture<byte[]> ask(EventLoop loop, String address, Args args) {
        return ask(loop, address, args, 2, Lane.CONTROL);
    }

    /** Like {@link #ask(EventLoop, String, Args)}, but without backoff, so it finds a node that has just returned. */
    public CompletableFuture<byte[]> askNow(EventLoop loop, String address, Args args) {
        return CompletableFuture.completedFuture(args).thenComposeAsync(query -> of(loop).askNow(address, query), loop);
    }

    /** Like {@link #ask(EventLoop, String, Args)}, for commands that may be slow, in the given RESP version. */
    public CompletableFuture<byte[]> command(EventLoop loop, String address, Args args, int protocol) {
        return ask(loop, address, args, protocol, Lane.ADMIN);
    }

    /** Like {@link #command(EventLoop, String, Args, int)}, in the database of a client's request. */
    public CompletableFuture<byte[]> command(Request request, String address, Args args) {
        EventLoop loop = request.loop();
        int database = request.database();
        int protocol = request.protocol();
        return CompletableFuture.completedFuture(args)
                .thenComposeAsync(query -> of(loop).ask(address, query, database, protocol, Lane.ADMIN), loop);
    }

    /** Sends a command that may block, on a dedicated link. Must be called on the request's event loop. */
    public void wait(String address, Request request, Args args) {
        request.waits();
        of(request.loop()).blocking().submit(address, request, args, -1, false);
    }

    /** Unblocks a request sent with {@link #wait(String, Request, Args)}. */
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

    /** Closes all links and completes the requests in flight. */
    @Override
    public void close() {
        loops.forEach((loop, links) -> {
            if (!loop.isShuttingDown()) {
                loop.execute(links::closeAll);
            }
        });
    }
}
