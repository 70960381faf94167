package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import dev.balsa.proxy.task.EventLoopClock;
import dev.balsa.proxy.twophase.GroupClient;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends commands on behalf of a client's request, and outlives that request. Owned by the client's event loop. */
public record RoutedClient(Router router, EventLoopClock clock, int database, int protocol, long id, long origin)
        implements GroupClient {
    public RoutedClient(Router router, Pending whole) {
        this(
                router,
                new EventLoopClock(whole.loop()),
                whole.database(),
                whole.protocol(),
                whole.clientId(),
                whole.origin());
    }

    @Override
    public SlotMap slots() {
        return router.slots();
    }

    @Override
    public IntStream groups() {
        return router.map().groups().stream().mapToInt(ClusterMap.Group::id);
    }

    @Override
    public RouteLimits limits() {
        return router.limits();
    }

    @Override
    public GroupClient in(int other) {
        return new RoutedClient(router, clock, other, protocol, id, origin);
    }

    @Override
    public void send(int group, List<byte[]> words, Consumer<Response> then) {
        Args args = RequestBytes.request(words);
        CommandEntry entry = router.commands().find(args);
        if (entry == null) {
            // A proxy takes its command table from a node, which may run an earlier release.
            then.accept(new Response.Reply(ReplyBytes.error(ErrorCode.UNSUPPORTED.line("'" + args.text(1) + "'"))));
            return;
        }
        Sender sender = new Sender(clock.loop(), database, protocol, id, origin, false, false, 0);
        Pending step = new Pending(new Retrying(then), sender, entry).target(group, SlotMap.NONE);
        router.submitPart(step, args);
    }

    private final class Retrying implements ReplySink {
        private final Consumer<Response> then;

        Retrying(Consumer<Response> then) {
            this.then = then;
        }

        @Override
        public void replied(Pending step, byte[] bytes, int offset, int length) {
            step.keepReply(bytes, offset, 0);
            then.accept(new Response.Reply(Arrays.copyOfRange(bytes, offset, offset + length)));
        }

        @Override
        public void refused(Pending step, Refusal why, Args args) {
            boolean again = !(why instanceof Refusal.Unavailable) && !(why instanceof Refusal.Migrating);
            long delay = again ? router.delayMillis(step, why) : -1;
            step.keepRefused(why, args);
            if (delay < 0) {
                then.accept(new Response.Refused(why, args));
            } else {
                clock.schedule(delay, () -> router.submitPart(step, step.resubmit()));
            }
        }

        @Override
        public void unknown(Pending step, String reason) {
            step.keepUnknown();
            then.accept(new Response.Unknown(reason));
        }
    }
}
