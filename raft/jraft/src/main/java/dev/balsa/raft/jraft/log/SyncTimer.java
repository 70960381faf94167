package dev.balsa.raft.jraft.log;

import dev.balsa.raft.log.SegmentLog;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Syncs a log periodically, for groups that do not sync each batch. Uses one daemon thread while the group runs. */
final class SyncTimer {
    private static final Logger LOG = LoggerFactory.getLogger(SyncTimer.class);

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    private SyncTimer(SegmentLog log, long intervalMillis) {
        thread = Thread.ofPlatform().daemon().name("balsa-log-sync").unstarted(() -> run(log, intervalMillis));
    }

    static SyncTimer start(SegmentLog log, long intervalMillis) {
        SyncTimer timer = new SyncTimer(log, intervalMillis);
        timer.thread.start();
        return timer;
    }

    private void run(SegmentLog log, long intervalMillis) {
        try {
            while (!stopped.await(intervalMillis, TimeUnit.MILLISECONDS)) {
                log.sync();
            }
        } catch (IOException e) {
            // The log accepts no more writes after this; the next append reports the error to JRaft.
            LOG.error("periodic sync of a Raft log failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        stopped.countDown();
    }
}
