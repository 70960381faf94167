package dev.balsa.chaos.run;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.nemesis.Arena;
import dev.balsa.node.aof.ContentDigest;
import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Catalog;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares restores of the continuous backup with the cluster. Between two faults the check pauses the clients, waits
 * for a recovery point, and records the digest of every key. After the run it restores each of these points.
 *
 * <p>The nemesis thread captures the points; another thread may verify them after that thread has ended.
 */
final class BackupCheck {
    private static final Duration CAPTURE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int CATCH_UP_SECONDS = 60;
    private static final int SOCKET_TIMEOUT_MILLIS = 10_000;
    private static final int FULL_BACKUP_INTERVAL_SECONDS_MIN = 30;
    private static final int KEYS_SHOWN_MAX = 10;
    private static final Pattern LOG_TIME = Pattern.compile("log_time=(\\d+)");

    private final Plan plan;
    private final Arena arena;
    private final Lock clients;
    private final Consumer<String> progress;
    private final long startNanos = System.nanoTime();
    private final List<Capture> captures = new CopyOnWriteArrayList<>();

    /**
     * The state of the cluster at a recovery point.
     *
     * @param expiredBy keys and fields that expire up to this time are left out, because a replica may remove them at
     *     any moment
     * @param failure why the point could not be captured, or empty
     */
    private record Capture(Instant point, long expiredBy, Map<String, ContentDigest> digests, String failure) {}

    /** @param clients no client sends a command while this lock is held */
    BackupCheck(Plan plan, Arena arena, Lock clients, Consumer<String> progress) {
        this.plan = plan;
        this.arena = arena;
        this.clients = clients;
        this.progress = progress;
    }

    /** Returns the directives that turn the backup on, with a full backup for every three recovery points. */
    static List<String> directives(Plan plan) {
        if (plan.backupPoints() == 0) {
            return List.of();
        }
        long interval = Math.max(FULL_BACKUP_INTERVAL_SECONDS_MIN, 3L * plan.seconds() / plan.backupPoints());
        return List.of("backup-to \"" + destination(plan) + '"', "backup-every " + interval + "s");
    }

    private static Path destination(Plan plan) {
        return plan.out().toAbsolutePath().resolve("backups");
    }

    boolean isPending() {
        return captures.size() < plan.backupPoints();
    }

    boolean isDue() {
        return isPending()
                && System.nanoTime() - startNanos >= plan.seconds() * 1e9 * (captures.size() + 1) / plan.backupPoints();
    }

    /** Captures the next recovery point. No fault may be active. */
    void capture() throws InterruptedException {
        int number = captures.size() + 1;
        clients.lockInterruptibly();
        try {
            Capture capture = captureWithRetries(number);
            progress.accept("recovery point " + number + ": "
                    + (capture.failure().isEmpty() ? capture.point() : capture.failure()));
            captures.add(capture);
        } finally {
            clients.unlock();
        }
    }

    private Capture captureWithRetries(int number) throws InterruptedException {
        Instant deadline = Instant.now().plus(CAPTURE_TIMEOUT);
        while (true) {
            try {
                return tryCapture(number, deadline);
            } catch (IOException | UserError e) {
                if (Instant.now().isAfter(deadline)) {
                    return new Capture(Instant.now(), 0, Map.of(), "not captured: " + e.getMessage());
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    /** Reads the cluster before and after the point, because a command without a reply may still take effect. */
    private Capture tryCapture(int number, Instant deadline) throws IOException, InterruptedException {
        List<NodeProcess> nodes = arena.cluster().nodes();
        NodeProcess node = nodes.get(number % nodes.size());
        Path after = plan.out().resolve("point" + number + "-after.rdb");
        writeMarker(node, number);
        copy(node, clusterFile(number));
        Instant since = Instant.now();
        // A recovery point follows every write, even one that changes nothing.
        writeMarker(node, number);
        Instant point = awaitRecoveryPoint(since, deadline);
        copy(node, after);
        long expiredBy = Math.max(System.currentTimeMillis(), logTime(node));
        Map<String, ContentDigest> digests = digests(clusterFile(number), expiredBy);
        List<String> changed = differences(digests, digests(after, expiredBy));
        Files.delete(after);
        if (!changed.isEmpty()) {
            throw new IOException("the data changed without clients: " + shown(changed));
        }
        return new Capture(point, expiredBy, digests, "");
    }

    private static void writeMarker(NodeProcess node, int number) throws IOException {
        try (RespSocket socket = node.ports().connect(SOCKET_TIMEOUT_MILLIS)) {
            String reply = socket.call("SET", "recovery-point", Integer.toString(number));
            if (!reply.equals("+OK")) {
                throw new IOException("SET was answered with " + reply);
            }
        }
    }

    /** Saves the node's replicas as an RDB file, after they have applied everything that is committed. */
    private void copy(NodeProcess node, Path file) throws IOException, InterruptedException {
        if (!arena.awaitWhole(CATCH_UP_SECONDS)) {
            throw new IOException("the replicas did not catch up");
        }
        SourceAddress address =
                new SourceAddress(node.ports().host(), node.ports().plain(), "", false);
        try (SourceLink link = new SourceLink(address, new ConnectOptions("", "", null));
                OutputStream out = Files.newOutputStream(file)) {
            link.configure("REPLCONF", "rdb-only", "1");
            var _ = link.follow("", 0);
            link.copy(out, _ -> {});
        }
    }

    private Instant awaitRecoveryPoint(Instant since, Instant deadline) throws IOException, InterruptedException {
        Archive archive = new Archive(Stores.at(destination(plan).toString(), ""));
        while (Instant.now().isBefore(deadline)) {
            Catalog catalog = archive.catalog();
            // A clock fault may have left a recovery point that lies in the future.
            List<Instant> points = catalog.entries().stream()
                    .map(Catalog.Entry::end)
                    .filter(end -> end.isAfter(since) && end.isBefore(Instant.now()))
                    .toList();
            if (!points.isEmpty()) {
                return points.getLast();
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException("the backup has no recovery point after " + since);
    }

    /** Returns the latest log time of all groups, which is ahead of the clock after a clock fault. */
    private static long logTime(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(SOCKET_TIMEOUT_MILLIS)) {
            return LOG_TIME.matcher(socket.call("INFO", "balsa_groups"))
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)))
                    .max()
                    .orElseThrow(() -> new IOException("INFO reports no log time"));
        }
    }

    /** Restores every captured point. The RDB files of a point that differs are kept. */
    List<Result.RecoveryPoint> verify() throws IOException {
        List<Result.RecoveryPoint> points = new ArrayList<>();
        for (Capture capture : captures) {
            int number = points.size() + 1;
            progress.accept("restoring recovery point " + number);
            points.add(new Result.RecoveryPoint(
                    capture.point(),
                    capture.digests().values().stream().reduce(ContentDigest.NOTHING, ContentDigest::plus),
                    capture.failure().isEmpty() ? compare(number, capture) : capture.failure()));
        }
        return points;
    }

    private String compare(int number, Capture capture) throws IOException {
        Path restored = plan.out().resolve("point" + number + "-restored.rdb");
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        if (Balsa.commandLine()
                        .setOut(out)
                        .setErr(out)
                        .execute(
                                "restore",
                                destination(plan).toString(),
                                "--at",
                                capture.point().toString(),
                                "--rdb",
                                restored.toString())
                != 0) {
            return "the restore failed: " + output.toString().strip();
        }
        List<String> different = differences(capture.digests(), digests(restored, capture.expiredBy()));
        if (!different.isEmpty()) {
            return restored + " differs from " + clusterFile(number) + " in " + shown(different);
        }
        Files.delete(restored);
        Files.delete(clusterFile(number));
        return "";
    }

    private Path clusterFile(int number) {
        return plan.out().resolve("point" + number + "-cluster.rdb");
    }

    private static Map<String, ContentDigest> digests(Path file, long expiredBy) throws IOException {
        try (Staging staging = Staging.at(RedisData.at(file), RedisData.Listener.NONE, expiredBy)) {
            return staging.contentsByKey();
        }
    }

    private static List<String> differences(Map<String, ContentDigest> one, Map<String, ContentDigest> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .sorted()
                .toList();
    }

    private static String shown(List<String> keys) {
        return keys.size() + " keys: " + String.join(", ", keys.subList(0, Math.min(keys.size(), KEYS_SHOWN_MAX)));
    }
}
