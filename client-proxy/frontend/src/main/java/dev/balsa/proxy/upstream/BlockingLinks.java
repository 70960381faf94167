package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Dedicated links for blocking requests and long requests. Each request has its own link until it is answered, because
 * a link handles requests and replies in sequence. The node thus sees a client behind a frontend like any other client:
 * a closed link means that the client has disconnected. Owned by the event loop.
 */
final class BlockingLinks {
    private static final long LOOK_AGAIN_MILLIS = 5;

    private final EventLoop loop;
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final LoopLinks links;
    private final Map<LinkKey, ArrayDeque<NodeLink>> free = new HashMap<>();
    private final Set<NodeLink> all = new LinkedHashSet<>();
    private final IdentityHashMap<Request, NodeLink> waiting = new IdentityHashMap<>();

    BlockingLinks(EventLoop loop, UpstreamSettings settings, LeaderSource leaders, LoopLinks links) {
        this.loop = loop;
        this.settings = settings;
        this.leaders = leaders;
        this.links = links;
    }

    /** Every link, in use or not. */
    List<NodeLink> all() {
        return new ArrayList<>(all);
    }

    /** @param enveloped true to send the group ID with the request */
    void submit(String address, Request request, Args args, int group, boolean enveloped) {
        LinkKey key = new LinkKey(
                address, request.database(), request.protocol(), Lane.BLOCKING, links.sessionGroup(request, group));
        ArrayDeque<NodeLink> idle = free.get(key);
        NodeLink link = idle == null ? null : idle.pollLast();
        if (link == null) {
            link = new NodeLink(key, settings, leaders, loop, links.sessionRecovery());
            link.onEmpty(this::released);
            all.add(link);
        }
        waiting.put(request, link);
        link.submit(request, args, group, enveloped);
        if (!link.hasInFlight()) {
            // The request was refused synchronously.
            released(link, request);
        }
    }

    /** Returns the link to the pool after its request has been answered. */
    private void released(NodeLink link, Request request) {
        if (waiting.remove(request, link) && all.contains(link)) {
            free.computeIfAbsent(link.key(), _ -> new ArrayDeque<>()).addLast(link);
        }
    }

    /** Removes a link that is no longer used. */
    void remove(NodeLink link) {
        if (all.remove(link)) {
            ArrayDeque<NodeLink> idle = free.get(link.key());
            if (idle != null && idle.remove(link) && idle.isEmpty()) {
                free.remove(link.key());
            }
        }
    }

    /** Unblocks a request. */
    void unblock(Request request) {
        NodeLink link = waiting.get(request);
        Request.Unblock how = request.unblocked();
        if (link == null || how == null) {
            return;
        }
        if (how == Request.Unblock.GONE) {
            link.abandon();
        } else if (link.clientId() > 0) {
            Args unblock = Args.of("CLIENT", "UNBLOCK", Long.toString(link.clientId()), how.name());
            var _ = links.ask(link.key().address(), unblock, 2, Lane.CONTROL);
        } else {
            // The link is not connected yet.
            var _ = loop.schedule(() -> unblock(request), LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
