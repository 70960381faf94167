package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleHeapTest {
    private static final long MB = 1 << 20;

    private final ModelHeap heap = new ModelHeap();
    private final IdleHeap idle = new IdleHeap(heap);

    @Test
    void releasesOnceAfterEachLoadAndRestoresForTheNext() throws InterruptedException {
        heap.releasable = 200 * MB;
        for (int loads = 0; loads < 3; loads++) {
            pass(100, IdleHeap.IDLE_BYTES);
            assertThat(heap.restores).isEqualTo(loads);

            pass(IdleHeap.IDLE_PERIODS - 1, 0);
            assertThat(heap.releases).isEqualTo(loads);

            pass(1, 0);
            assertThat(heap.releases).isEqualTo(loads + 1);

            pass(100, IdleHeap.IDLE_BYTES - 1);
            assertThat(heap.releases).isEqualTo(loads + 1);
        }
    }

    @Test
    void limitsReleasesOfAHeapThatKeepsGrowingBack() throws InterruptedException {
        for (int i = 0; i < 1_000; i++) {
            heap.releasable = 200 * MB;
            pass(1, IdleHeap.INTERVAL_BYTES / 100);
        }

        assertThat(heap.releases).isEqualTo(10);
    }

    @Test
    void waitsForTheEndOfALoadThatAllocatesNothing() throws InterruptedException {
        heap.releasable = 200 * MB;
        for (int i = 0; i < 100; i++) {
            heap.cpu += IdleHeap.IDLE_NANOS;
            pass(1, 0);
        }

        assertThat(heap.releases).isZero();
    }

    @Test
    void leavesAHeapThatCannotShrink() throws InterruptedException {
        pass(100, MB);

        assertThat(heap.releases).isZero();
    }

    @Test
    void resizesTheHeapOfAServerWithoutAFullCollection() throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(ProcessHandle.current().info().command().orElseThrow()));
        command.addAll(JvmFlags.server());
        command.addAll(List.of("-Xlog:gc", "-cp", System.getProperty("java.class.path"), Releasing.class.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output)
                .containsPattern("Pause Remark \\S+\\(\\d\\d?M\\)")
                .doesNotContain("Pause Full")
                .contains("large again: true", "same options: true", "releasable when large: 0");
    }

    private void pass(int periods, long bytesEach) throws InterruptedException {
        for (int i = 0; i < periods; i++) {
            heap.allocated += bytesEach;
            idle.endPeriod();
        }
    }

    private static final class ModelHeap implements IdleHeap.Heap {
        long allocated;
        long cpu;
        long releasable;
        int releases;
        int restores;

        @Override
        public long allocatedBytes() {
            return allocated;
        }

        @Override
        public long cpuNanos() {
            return cpu;
        }

        @Override
        public long releasableBytes() {
            return releasable;
        }

        @Override
        public void release() {
            releasable = 30 * MB;
            cpu += IdleHeap.IDLE_NANOS;
            releases++;
        }

        @Override
        public void restore() {
            releasable = 200 * MB;
            restores++;
        }
    }

    /** Runs in a JVM with the flags of a server. */
    static final class Releasing {
        private Releasing() {}

        public static void main(String[] arguments) throws InterruptedException {
            G1Heap heap = new G1Heap(Duration.ofMillis(50));
            List<String> before = options();
            if (heap.releasableBytes() > 0) {
                heap.release();
            }
            heap.restore();
            System.out.println("large again: " + (Runtime.getRuntime().totalMemory() > 64 * MB));
            System.out.println("same options: " + options().equals(before));
            byte[] large = new byte[(int) G1Heap.OLD_BYTES_MAX];
            try {
                System.out.println("releasable when large: " + heap.releasableBytes());
            } finally {
                Reference.reachabilityFence(large);
            }
        }

        private static List<String> options() {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getDiagnosticOptions().stream()
                    .map(VMOption::getValue)
                    .toList();
        }
    }
}
