package dev.balsa.node.command;

import static org.awaitility.Awaitility.await;

import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A connection to a private redis-server. Closing it stops the server and deletes its files. */
final class RedisConnection extends RespConnection {
    private static final String DUMP = "dump.rdb";

    private final RedisServer server;
    private final Path directory;

    private RedisConnection(RedisServer server, Path directory) {
        super(server.port());
        this.server = server;
        this.directory = directory;
    }

    private RedisConnection(Reference reference, Path directory) throws IOException {
        this(RedisServer.start(reference, directory), directory);
    }

    RedisConnection(Reference reference) throws IOException {
        this(reference, Files.createTempDirectory("balsa-redis"));
    }

    RedisConnection() throws IOException {
        this(Reference.REDIS_7_2);
    }

    /** Connects to a new server, and waits until it has loaded the file. */
    static RedisConnection loading(Reference reference, Path file) throws IOException {
        Path directory = Files.createTempDirectory("balsa-redis");
        Files.copy(file, directory.resolve(DUMP));
        RedisConnection redis = new RedisConnection(reference, directory);
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> redis.call("PING").equals(new Reply.Status("PONG")));
        return redis;
    }

    /** The file that SAVE writes. */
    Path dump() {
        return directory.resolve(DUMP);
    }

    /** Returns whether the server is Redis 7.2 or later, rather than 7.0. */
    boolean isAs72() throws IOException {
        return !call("INFO", "server").shown().contains("redis_version:7.0.");
    }

    int port() {
        return server.port();
    }

    @Override
    public void close() throws IOException {
        super.close();
        server.close();
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
