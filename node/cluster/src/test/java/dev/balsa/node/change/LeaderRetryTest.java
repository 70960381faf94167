package dev.balsa.node.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.controller.Scheduler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderRetryTest {
    private long nanos;

    private final Scheduler scheduler = new Scheduler() {
        @Override
        public CompletableFuture<?> start(Task task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public void sleep(long more) {
            nanos += more;
        }

        @Override
        public <T> T await(CompletableFuture<T> future, long timeoutMillis) {
            throw new UnsupportedOperationException();
        }
    };

    private String afterAnElectionOf20Seconds() throws IOException {
        if (nanos < TimeUnit.SECONDS.toNanos(20)) {
            throw new IOException("no leader");
        }
        return "done";
    }

    @Test
    void a_healthy_cluster_without_a_leader_is_reported_quickly() {
        assertThatThrownBy(() -> LeaderRetry.send(scheduler, () -> 0, this::afterAnElectionOf20Seconds))
                .hasMessage("no leader");
        assertThat(nanos).isLessThan(TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void a_request_outlasts_the_election_of_slow_nodes() throws Exception {
        assertThat(LeaderRetry.send(scheduler, () -> 30_000, this::afterAnElectionOf20Seconds))
                .isEqualTo("done");
    }
}
