package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SavedStateTest {
    @Test
    void a_snapshot_is_in_progress_from_its_request_until_it_is_installed() {
        SavedState saved = new SavedState();
        CompletableFuture<Void> installed = saved.joinOrStart(CompletableFuture::new);
        assertThat(saved.view().runningSinceMillis()).isPositive();

        saved.writing(1_000, 0);
        saved.written(3_000, true);
        assertThat(saved.view().runningSinceMillis()).isPositive();

        installed.complete(null);
        assertThat(saved.view().runningSinceMillis()).isZero();
    }
}
