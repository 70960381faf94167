package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.storage.LogStorage;
import dev.balsa.testkit.Integration;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class CatchUpTest {
    private static final int ENTRIES = 300;

    private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    private void stallRead(JRaftGroup group, long index) throws ReflectiveOperationException {
        Object node = Objects.requireNonNull(group.node());
        Object log = Objects.requireNonNull(field(node, "logManager").get(node));
        Object storage = field(log, "logStorage").get(log);
        field(log, "logStorage")
                .set(
                        log,
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {LogStorage.class},
                                (_, method, arguments) -> {
                                    if (method.getName().equals("getEntry") && arguments[0].equals(index)) {
                                        stalled.complete(true);
                                        resumed.completeOnTimeout(false, 20, TimeUnit.SECONDS)
                                                .join();
                                    }
                                    return method.invoke(storage, arguments);
                                }));
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Test
    void a_slow_read_of_old_entries_for_one_follower_does_not_stop_the_quorum(@TempDir Path root) throws Exception {
        try (TestCluster cluster = TestCluster.calm(root, "catch-up", 3)) {
            TestCluster.Member behind = cluster.follower();
            behind.close();
            // A replicator that has reached the end of the log is woken once more, by a proposer that takes its lock.
            cluster.handOverTo(cluster.follower());
            JRaftGroup leader = cluster.leader().group();
            for (int i = 0; i < ENTRIES; i++) {
                commit(leader, i);
            }
            stallRead(leader, ENTRIES / 2);
            try {
                behind.restart();
                assertThat(stalled).succeedsWithin(TestCluster.TIMEOUT);
                for (int i = ENTRIES; i <= 2 * ENTRIES; i++) {
                    commit(leader, i);
                }
            } finally {
                resumed.complete(true);
            }
            assertThat(resumed).as("the writes have not waited for the read").isCompletedWithValue(true);
            behind.awaitValue(2 * ENTRIES);
        }
    }

    private static void commit(JRaftGroup leader, long value) {
        assertThat(TestCluster.propose(leader, value))
                .succeedsWithin(TestCluster.TIMEOUT)
                .satisfies(outcome -> assertThat(outcome.failure()).isNull());
    }
}
