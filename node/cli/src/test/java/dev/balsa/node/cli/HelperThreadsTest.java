package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class HelperThreadsTest {
    /** Exits while a helper thread waits. */
    static final class Program {
        public static void main(String[] arguments) {
            HelperThreads.start("helper", () -> {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                    System.out.print("the helper has stopped");
                }
            });
            System.exit(0);
        }
    }

    @Test
    void a_helper_thread_stops_before_the_process_exits() throws Exception {
        Process process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .start();
        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).isEqualTo("the helper has stopped");
        assertThat(process.waitFor()).isZero();
    }
}
