package dev.balsa.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class WorkerTest {
    @Test
    void an_error_in_the_thread_is_thrown_by_join() {
        Worker worker = Worker.start("nemesis", () -> {
            throw new NoClassDefFoundError("Fault");
        });
        assertThatThrownBy(worker::join).hasMessageContaining("nemesis").hasRootCauseMessage("Fault");
        assertThat(worker.isAlive()).isFalse();
    }
}
