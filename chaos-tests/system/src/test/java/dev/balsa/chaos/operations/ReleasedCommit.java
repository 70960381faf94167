package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds the last release from the Git history, so a shallow clone is not enough. */
final class ReleasedCommit {
    private static final String RELEASED = System.getProperty("balsa.released", "eaa30c82");

    private ReleasedCommit() {}

    /** Returns the launcher. */
    static Path build(Path directory) throws IOException, InterruptedException {
        Path checkout = directory.resolve("released");
        String git = Prerequisites.program("git");
        run(directory, git, "clone", "--quiet", "--no-checkout", "../..", checkout.toString());
        run(directory, git, "-C", checkout.toString(), "checkout", "--quiet", RELEASED);
        run(directory, checkout.resolve("balsa").toString(), "--version");
        return checkout.resolve("balsa");
    }

    private static void run(Path directory, String... command) throws IOException, InterruptedException {
        Path log = directory.resolve("build.log");
        int status = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(status).as(Files.readString(log)).isZero();
    }
}
