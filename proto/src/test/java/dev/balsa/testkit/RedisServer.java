package dev.balsa.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A {@link Reference} server in its own process, Redis 7.2 by default. It saves only on request. */
public final class RedisServer implements AutoCloseable {
    private static final int END_SECONDS_MAX = 10;

    private final Process process;
    private final int port;

    private RedisServer(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Declares Redis 7.2 as a {@linkplain Prerequisites prerequisite} of the calling test. */
    public static void require() {
        String _ = Reference.REDIS_7_2.program("server");
    }

    public static RedisServer start(Path directory, String... options) throws IOException {
        return start(Reference.REDIS_7_2, directory, options);
    }

    /**
     * Starts a server.
     *
     * @param directory the directory for its files, including {@code redis.log}
     * @param options command-line options, as {@code --name value}
     */
    public static RedisServer start(Reference reference, Path directory, String... options) throws IOException {
        String binary = reference.program("server");
        int port = Ports.free();
        List<String> command = new ArrayList<>(List.of(
                binary,
                "--port",
                "" + port,
                "--bind",
                "127.0.0.1",
                "--save",
                "",
                "--dir",
                directory.toString(),
                "--enable-debug-command",
                "yes"));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("redis.log").toFile());
        // SORT ALPHA uses the collation of the inherited locale.
        builder.environment().put("LC_ALL", "C");
        return new RedisServer(builder.start(), port);
    }

    /** Returns the port, on which the server may not be listening yet. */
    public int port() {
        return port;
    }

    /** Waits for a server that was asked to shut down, and returns its exit code. */
    public int ended() throws InterruptedException {
        return process.waitFor();
    }

    /** Kills the server. */
    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().orTimeout(END_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
}
