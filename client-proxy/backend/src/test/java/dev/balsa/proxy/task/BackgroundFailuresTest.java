package dev.balsa.proxy.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** No background task fails unnoticed. */
class BackgroundFailuresTest {
    @Test
    void a_periodic_task_survives_its_failure_and_the_failure_is_counted() {
        long before = BackgroundFailures.count();
        Runnable task = BackgroundFailures.guarded("sweep", () -> {
            throw new StackOverflowError();
        });
        task.run();
        task.run();
        assertThat(BackgroundFailures.count()).isEqualTo(before + 2);
        assertThat(BackgroundFailures.last()).contains("sweep", "StackOverflowError");
    }

    @Test
    void a_thread_that_fails_is_named() throws InterruptedException {
        Thread.UncaughtExceptionHandler previous = Thread.getDefaultUncaughtExceptionHandler();
        try {
            BackgroundFailures.watchThreads();
            Thread.ofPlatform()
                    .name("doomed")
                    .start(() -> {
                        throw new NoClassDefFoundError("missing");
                    })
                    .join();
            assertThat(BackgroundFailures.last()).contains("thread doomed", "missing");
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(previous);
        }
    }
}
