package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A command that throws midway terminates no replica and leaves all replicas in the same state, including those that
 * are restored or start from scratch. The seed is printed; -Dbalsa.seed=... replays a failure.
 */
class FailingCommandsTest {
    private static final int ENTRIES = Integer.getInteger("balsa.entries", 3_000);

    @TempDir
    Path directory;

    @Test
    void replicas_stay_up_and_equal_whatever_command_fails_wherever() throws Throwable {
        long seed = Seed.of(FailingCommandsTest.class);
        ClassLoader faulty = new FaultyCode(getClass().getClassLoader());
        Class<?> replicas = faulty.loadClass(FailingReplicas.class.getName());
        try {
            Object failed =
                    replicas.getMethod("run", long.class, int.class, Path.class).invoke(null, seed, ENTRIES, directory);
            System.out.println(failed + " commands failed");
            assertThat((long) failed).isGreaterThan(ENTRIES / 10);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
