package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.backend.SlotMap;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A command of a front's own to one group: tried again while it is refused, and answered once. Owned by a loop. */
final class GroupStep implements ReplySink {
    private final Router router;
    private final Answer answer;

    /** Hears what became of it. */
    interface Answer {
        /** The reply, which may be an error. */
        void replied(byte[] reply);

        /** It was not executed, and never will be. */
        void refused(Refusal why);

        /** Nobody knows. */
        void unknown();
    }

    private GroupStep(Router router, Answer answer) {
        this.router = router;
        this.answer = answer;
    }

    /** For whom a command runs. */
    record Client(EventLoop loop, int database, int protocol, long id, long origin) {
        static Client of(Pending whole) {
            return new Client(whole.loop(), whole.database(), whole.protocol(), whole.clientId(), whole.origin());
        }

        Client in(int other) {
            return new Client(loop, other, protocol, id, origin);
        }
    }

    /** Sends what does no harm if it happens twice or not at all; every failure comes as an error reply. */
    static void ask(Router router, Client client, int group, List<byte[]> words, Consumer<byte[]> then) {
        send(router, client, group, RequestBytes.request(words), new Answer() {
            @Override
            public void replied(byte[] reply) {
                then.accept(reply);
            }

            @Override
            public void refused(Refusal why) {
                fail(why instanceof Refusal.Moving ? CrossGroupTransaction.AGAIN : Retry.errorLine(why));
            }

            @Override
            public void unknown() {
                fail(CrossGroupTransaction.AGAIN);
            }

            private void fail(String line) {
                then.accept(("-" + line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            }
        });
    }

    /** Sends it. */
    static void send(Router router, Client client, int group, Args args, Answer answer) {
        CommandEntry entry = router.commands().find(args);
        if (entry == null) {
            throw new IllegalStateException("the commands lack " + args.text(0) + ' ' + args.text(1));
        }
        Pending step = new Pending().begin(new GroupStep(router, answer), client.loop, entry);
        step.session(client.database, client.protocol, client.id).origin(client.origin).target(group, SlotMap.NONE);
        step.outcomeTimeoutMillis(router.limits().resumeWritesMillis());
        submit(router, step, args);
    }

    private static void submit(Router router, Pending step, Args args) {
        Backend backend = router.backendOf(step.group());
        if (backend == null) {
            step.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            backend.submit(step, args);
        }
    }

    @Override
    public void replied(Pending step, byte[] bytes, int offset, int length) {
        step.keepReply(bytes, offset, 0);
        answer.replied(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    @Override
    public void refused(Pending step, Refusal why, Args args) {
        boolean again = !(why instanceof Refusal.Unavailable) && !(why instanceof Refusal.Moving);
        long delay = again ? router.retry().delayMillis(step, why) : -1;
        step.keepRefused(why, args);
        if (delay < 0) {
            answer.refused(why);
        } else {
            var _ = step.loop().schedule(() -> submit(router, step, step.resubmit()), delay, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void unknown(Pending step, String reason) {
        step.keepUnknown();
        answer.unknown();
    }
}
