package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.backend.SlotMap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client waits for keys of several groups: each group tells when it has something, and gives nothing away. Then the
 * command runs again, and waits on if others were faster. Owned by an event loop.
 */
final class AwaitedKeys implements Backend, ReplySink {
    private static final long PAUSE_MILLIS = 10;

    private final Router router;
    private final Pending whole;
    private final Wish wish;
    private final byte[] nothing;
    private final Runnable again;
    private final List<Pending> parts = new ArrayList<>();
    private @Nullable Future<?> alarm;
    private boolean ended;

    /**
     * For what a command waits.
     *
     * @param kind LIST or ZSET
     * @param untilNanos when its time is over; 0: never
     */
    record Wish(String kind, List<byte[]> keys, long untilNanos) {
        /** Null: the command does not wait, or not for keys of several groups. */
        static @Nullable Wish of(CommandSpec spec, Args args, List<byte[]> keys) {
            String name = spec.name();
            boolean source = name.equals("blmove") || name.equals("brpoplpush");
            boolean counted = name.equals("blmpop") || name.equals("bzmpop");
            if (!source && !counted && !name.matches("b[lr]pop|bzpop(min|max)")) {
                return null;
            }
            double seconds = seconds(args.text(counted ? 1 : args.count() - 1));
            long until = seconds == 0 ? 0 : Math.max(1, System.nanoTime() + (long) (seconds * 1e9));
            return new Wish(name.startsWith("bz") ? "ZSET" : "LIST", source ? keys.subList(0, 1) : keys, until);
        }

        /** The group that runs the command has seen whether it is a number. */
        private static double seconds(String text) {
            try {
                return Math.clamp(Double.parseDouble(text), 0, 1e9);
            } catch (NumberFormatException _) {
                return 0;
            }
        }
    }

    /**
     * Makes one.
     *
     * @param nothing the reply when the time is over
     * @param again runs the command once more
     */
    AwaitedKeys(Router router, Pending whole, Wish wish, byte[] nothing, Runnable again) {
        this.router = router;
        this.whole = whole;
        this.wish = wish;
        this.nothing = nothing;
        this.again = again;
    }

    void start() {
        whole.servedBy(this);
        whole.waits();
        if (whole.unblocked() != null) {
            var _ = unblock(whole);
            return;
        }
        if (wish.untilNanos != 0) {
            alarm = whole.loop().schedule(() -> end(() -> whole.reply(nothing, 0, nothing.length)),
                    wish.untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        TreeMap<Integer, List<byte[]>> groups = new TreeMap<>();
        for (byte[] key : wish.keys) {
            int group = router.slots().groupOf(Slots.slot(key, 0, key.length));
            groups.computeIfAbsent(group, _ -> RequestBytes.words("BALSA", "AWAIT", wish.kind)).add(key);
        }
        groups.forEach((group, words) -> {
            Args args = Args.of(words.toArray(byte[][]::new));
            CommandEntry entry = router.commands().find(args);
            Backend backend = router.backendOf(group);
            if (!ended && entry != null && backend != null) {
                Pending part = new Pending().begin(this, whole.loop(), entry);
                part.session(whole.database(), 2, whole.clientId()).target(group, SlotMap.NONE).servedBy(backend);
                parts.add(part);
                backend.submit(part, args);
            }
        });
    }

    /** Nobody waits here any more. */
    private void end(Runnable then) {
        if (ended) {
            return;
        }
        ended = true;
        if (alarm != null) {
            alarm.cancel(false);
        }
        for (Pending part : parts) {
            if (part.state() == Pending.State.SUBMITTED) {
                var _ = part.unblock(Request.Unblock.GONE);
            }
        }
        then.run();
    }

    private void lookAgain(long delayMillis) {
        end(() -> {
            var _ = whole.loop().schedule(again, delayMillis, TimeUnit.MILLISECONDS);
        });
    }

    @Override
    public void submit(Request request, Args args) {
        throw new IllegalStateException("nothing is submitted to who waits");
    }

    @Override
    public boolean unblock(Request request) {
        end(() -> router.answerUnblocked(whole));
        return true;
    }

    @Override
    public void replied(Pending part, byte[] bytes, int offset, int length) {
        boolean there = bytes[offset] == ':';
        part.keepReply(bytes, offset, 0);
        lookAgain(there ? 0 : PAUSE_MILLIS);
    }

    @Override
    public void refused(Pending part, Refusal why, Args args) {
        part.keepRefused(why, args);
        lookAgain(PAUSE_MILLIS);
    }

    @Override
    public void unknown(Pending part, String reason) {
        part.keepUnknown();
        lookAgain(PAUSE_MILLIS);
    }
}
