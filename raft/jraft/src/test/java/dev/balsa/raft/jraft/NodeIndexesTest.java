package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import dev.balsa.testkit.Integration;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
final class NodeIndexesTest {
    /** A proposer holds that lock while it waits for a replicator, whose thread may be applying entries. */
    @Test
    void the_thread_that_applies_entries_does_not_need_the_lock_of_the_node(@TempDir Path root) throws Exception {
        try (var cluster = TestCluster.started(root, "locked", 1)) {
            cluster.write(1);
            JRaftGroup group = cluster.leader().group();
            Field field = NodeImpl.class.getDeclaredField("writeLock");
            field.setAccessible(true);
            Lock lock = (Lock) field.get(group.node());

            lock.lock();
            try {
                var handed = CompletableFuture.supplyAsync(() -> group.hasHanded(Long.MAX_VALUE));
                assertThat(handed.get(10, TimeUnit.SECONDS)).isFalse();
            } finally {
                lock.unlock();
            }
        }
    }
}
