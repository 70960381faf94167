package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.MemberLogin;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.config.NodeConfig;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Polls the status of one node and reports it to the {@link UpBoard}. Each instance has its own thread. */
record NodeWatch(int number, NodeConfig config, UpBoard board) implements Runnable {
    /** A starved node takes seconds for its first status. */
    private static final int TIMEOUT_MILLIS = 5_000;
    /**
     * The polling intervals during startup or an outage, and in normal operation. A process exit is detected
     * immediately in either case.
     */
    private static final long PERIOD_MILLIS = 200;

    private static final long STEADY_PERIOD_MILLIS = 1_000;

    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                watch();
            }
        } catch (InterruptedException e) {
            // An interrupt is the normal way to stop.
        }
    }

    private void watch() throws InterruptedException {
        try (RespClient client =
                RespClient.open("127.0.0.1:" + config.clusterPort(), MemberLogin.of(config), TIMEOUT_MILLIS)) {
            while (!Thread.currentThread().isInterrupted()) {
                board.onReport(number, StatusQuery.status(client));
                TimeUnit.MILLISECONDS.sleep(board.hasStarted() ? STEADY_PERIOD_MILLIS : PERIOD_MILLIS);
            }
        } catch (IOException | RuntimeException e) {
            board.down(number);
            TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
        }
    }
}
