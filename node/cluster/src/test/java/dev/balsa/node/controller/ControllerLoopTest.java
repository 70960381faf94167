package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControllerLoopTest {
    private final List<CompletableFuture<Boolean>> runs = new ArrayList<>();
    private final ControllerLoop loop = new ControllerLoop().add(new Controller() {
        @Override
        public List<Step> reconcile(long nowMillis) {
            return List.of(new Step("copying", () -> {
                runs.add(new CompletableFuture<>());
                return runs.getLast();
            }));
        }

        @Override
        public long backoffMaxMillis() {
            return 4_000;
        }
    });

    @Test
    void a_step_does_not_overlap_with_itself() {
        loop.tick(0);
        loop.tick(5_000);
        assertThat(runs).hasSize(1);
        runs.getLast().complete(true);
        loop.tick(6_000);
        assertThat(runs).hasSize(2);
    }

    @Test
    void a_failing_step_backs_off_and_is_reported_until_it_succeeds() {
        List<Integer> attempts = new ArrayList<>();
        for (int second = 0; second < 16; second++) {
            loop.tick(second * 1_000L);
            if (runs.getLast().completeExceptionally(new IOException("disk full"))) {
                attempts.add(second);
            }
        }
        assertThat(attempts).containsExactly(0, 1, 2, 4, 8, 12);
        assertThat(loop.failingFor(15_000)).containsExactly("copying keeps failing: disk full");
        loop.tick(16_000);
        runs.getLast().complete(true);
        assertThat(loop.failingFor(0)).isEmpty();
    }
}
