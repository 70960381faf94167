package dev.balsa.raft.jraft.timing;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timer that ends a candidacy. JRaft asks for the configured timeout plus a random delay. This timer scales both to
 * the duration of an election, and does so when it expires, because the candidate has only then measured the write of
 * its own vote. It expires earlier once the election is lost. Thread-safe.
 */
public final class VoteTimer implements Timer {
    private final Timer timer;
    private final ElectionTiming timing;

    public VoteTimer(Timer timer, ElectionTiming timing) {
        this.timer = timer;
        this.timing = timing;
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        var timeout = new Scaled(task, unit.toMillis(delay));
        timeout.waitUntil(timeout.askedMillis);
        return timeout;
    }

    @Override
    public Set<Timeout> stop() {
        return timer.stop();
    }

    private final class Scaled implements Timeout, TimerTask {
        private final TimerTask task;
        private final long askedMillis;
        private final long begunNanos = System.nanoTime();
        private long waitedMillis;
        private @Nullable Timeout step;
        private boolean cancelled;
        private boolean expired;

        Scaled(TimerTask task, long askedMillis) {
            this.task = task;
            this.askedMillis = askedMillis;
        }

        private synchronized void waitUntil(long millis) {
            step = timer.newTimeout(this, millis - waitedMillis, TimeUnit.MILLISECONDS);
            waitedMillis = millis;
        }

        @Override
        public void run(Timeout ended) throws Exception {
            if (tryExpire()) {
                task.run(this);
            }
        }

        private synchronized boolean tryExpire() {
            if (cancelled) {
                return false;
            }
            long now = System.nanoTime();
            long dueMillis = askedMillis * timing.electionMillis(now) / timing.configuredMillis();
            expired = dueMillis <= waitedMillis || timing.hasLost(begunNanos, askedMillis, now);
            if (!expired) {
                waitUntil(Math.min(dueMillis, waitedMillis + askedMillis));
            }
            return expired;
        }

        @Override
        public synchronized boolean cancel() {
            if (expired || cancelled) {
                return false;
            }
            cancelled = true;
            if (step != null) {
                step.cancel();
            }
            return true;
        }

        @Override
        public synchronized boolean isExpired() {
            return expired;
        }

        @Override
        public synchronized boolean isCancelled() {
            return cancelled;
        }

        @Override
        public Timer timer() {
            return VoteTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }
    }
}
