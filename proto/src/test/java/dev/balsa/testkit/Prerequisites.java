package dev.balsa.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Programs and privileges that a test needs. A missing prerequisite skips the test on a developer's machine and fails
 * it with {@code CI=true}. A test of the unit tier must have none.
 */
public final class Prerequisites {
    private Prerequisites() {}

    /** @param what the prerequisite, for example "root, for network namespaces" */
    public static void require(boolean present, String what) {
        forbidInUnitTier(what);
        require(present, what, Boolean.parseBoolean(System.getenv("CI")));
    }

    static void require(boolean present, String what, boolean strict) {
        String message = "this test needs " + what + " (see docs/development/testing.md)";
        if (strict) {
            Assertions.assertTrue(present, message);
        } else {
            Assumptions.assumeTrue(present, message);
        }
    }

    /** Fails a test that uses {@code what} without a tier annotation, even on a machine that has it. */
    public static void forbidInUnitTier(String what) {
        Assertions.assertFalse(
                Boolean.getBoolean("balsa.tier.unit"),
                "the unit tier must not use " + what + ": annotate the test with @Integration");
    }

    /** Returns the path of a program on {@code PATH}. */
    public static String program(String name) {
        Optional<Path> found = Arrays.stream(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        require(found.isPresent(), name);
        return found.orElseThrow().toString();
    }

    /** Returns the path of a program in one of the pinned environments that {@code .ci/install} creates. */
    public static String pinned(String environment, String name) {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
        Path program = Path.of(cache, "balsa-tools", environment, "bin", name);
        require(Files.isExecutable(program), program + ", which .ci/install provides");
        return program.toString();
    }
}
