package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a client on keys of several groups. Each group replies when it has data, without consuming it. The command
 * then runs again, and blocks again if other clients were faster. Owned by an event loop.
 */
final class AwaitedKeys implements Backend, ReplySink {
    private static final long PAUSE_MILLIS = 10;

    private final Router router;
    private final Pending whole;
    private final Runnable again;
    private final List<Pending> parts = new ArrayList<>();
    private @Nullable Future<?> alarm;
    private boolean ended;

    /** @param again runs the command once more */
    AwaitedKeys(Router router, Pending whole, Runnable again) {
        this.router = router;
        this.whole = whole;
        this.again = again;
    }

    /** Returns the deadline of a timeout that starts now, or 0 for no timeout. */
    static long untilNanos(double seconds) {
        return seconds == 0 ? 0 : System.nanoTime() + (long) (Math.clamp(seconds, 0, 1e9) * 1e9) | 1;
    }

    /** @param questions for each group, a blocking read that returns when data is available */
    void start(Map<Integer, List<byte[]>> questions, long untilNanos) {
        whole.servedBy(this);
        whole.waits();
        if (whole.unblocked() != null) {
            var _ = unblock(whole);
            return;
        }
        if (untilNanos != 0 && untilNanos - System.nanoTime() <= 0) {
            // A group that refuses at once would cancel the timer every time.
            end(() -> router.answerNil(whole));
            return;
        }
        if (untilNanos != 0) {
            alarm = whole.loop()
                    .schedule(
                            () -> end(() -> router.answerNil(whole)),
                            untilNanos - System.nanoTime(),
                            TimeUnit.NANOSECONDS);
        }
        questions.forEach((group, words) -> {
            Args args = RequestBytes.request(words);
            CommandEntry entry = router.commands().find(args);
            Backend backend = router.backendOf(group);
            if (entry == null || backend == null) {
                retryAfter(PAUSE_MILLIS);
            } else if (!ended) {
                Pending part =
                        new Pending(this, Sender.internal(whole.loop(), whole.database(), 2, whole.clientId()), entry);
                part.target(group, SlotMap.NONE).servedBy(backend);
                parts.add(part);
                backend.submit(part, args);
            }
        });
    }

    /** Ends the wait and cancels the outstanding reads. */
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

    private void retryAfter(long delayMillis) {
        end(() -> {
            var _ = whole.loop().schedule(this::runAgain, delayMillis, TimeUnit.MILLISECONDS);
        });
    }

    /** Nothing is consumed for a client that has been unblocked or has disconnected in the meantime. */
    private void runAgain() {
        if (whole.unblocked() == null) {
            again.run();
        } else {
            router.answerUnblocked(whole);
        }
    }

    @Override
    public void submit(Request request, Args args) {
        throw new IllegalStateException("AwaitedKeys does not accept requests");
    }

    @Override
    public boolean unblock(Request request) {
        end(() -> router.answerUnblocked(whole));
        return true;
    }

    @Override
    public void replied(Pending part, byte[] bytes, int offset, int length) {
        String error =
                bytes[offset] != '-' ? "" : ReplyBytes.errorLine(Arrays.copyOfRange(bytes, offset, offset + length));
        part.keepReply(bytes, offset, 0);
        if (error.startsWith(TOO_MANY_BLOCKED) || error.startsWith("OOM ")) {
            end(() -> router.fail(whole, error));
        } else {
            retryAfter(error.isEmpty() ? 0 : PAUSE_MILLIS);
        }
    }

    @Override
    public void refused(Pending part, Refusal why, Args args) {
        part.keepRefused(why, args);
        retryAfter(PAUSE_MILLIS);
    }

    @Override
    public void unknown(Pending part, String reason) {
        part.keepUnknown();
        retryAfter(PAUSE_MILLIS);
    }
}
