package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.files.WholeFile;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.FeedListing;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa feed}: prints the change feed as JSON lines. */
@Command(
        name = "feed",
        description = "Print the change feed as JSON, one line per change, until stopped.",
        footer = {
            "",
            "All nodes must have feed-max-bytes set, for example to 64mb. Use --state to resume after a restart.",
            "The changes of each key stay in order while slots migrate. If the node fails, another one is used.",
            "",
            "Examples:",
            "  balsa feed --match 'cart:*' | while read -r change; do ...; done",
            "  balsa feed --addr 10.0.0.1:6379 --state feed.state >> changes.jsonl"
        })
public final class FeedCommand extends Subcommand implements Callable<Integer> {
    private static final int AGAIN_MILLIS = 500;
    /** The time for which an idle round blocks. It is short because the groups are polled in turn. */
    private static final int IDLE_MILLIS = 200;

    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The interval at which a warning is repeated, and after which waiting for another feed is reported. */
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int SHUTDOWN_SECONDS = 5;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(
            names = "--match",
            defaultValue = "*",
            paramLabel = "PATTERN",
            description = "Print only changes whose key matches this pattern, as in KEYS, and all flushes.")
    @SuppressWarnings("NullAway.Init")
    private String pattern;

    @Option(
            names = "--state",
            paramLabel = "FILE",
            description = "File that stores the position in the feed; the next run resumes from it.")
    private @Nullable Path state;

    /** Held from the printing of a batch until its position is saved. */
    private final Lock output = new ReentrantLock(true);

    private final Map<String, Long> warnedNanos = new HashMap<>();
    private final Map<FeedPositions.Feed, Long> waitingSinceNanos = new HashMap<>();
    private FeedPositions positions = new FeedPositions();
    private List<String> saved = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path file = state;
        if (file != null && Files.exists(file)) {
            saved = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            positions = FeedPositions.parse(saved, file.toString());
        }
        FeedGeneration generation = new FeedGeneration(file);
        Thread hook = new Thread(this::awaitBatch);
        Runtime.getRuntime().addShutdownHook(hook);
        try (FeedNodes nodes = new FeedNodes(cluster.address(), cluster.access(), generation, this::warn)) {
            follow(nodes);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            remove(hook);
        }
        return 0;
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is already ending.
        }
    }

    /** Lets a signal end the process only between two batches, so that the next run repeats nothing. */
    @SuppressWarnings("LockNotBeforeTry") // The lock is held until the process has ended.
    private void awaitBatch() {
        try {
            var _ = output.tryLock(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow(FeedNodes nodes) throws IOException, InterruptedException {
        while (!list(nodes)) {
            Thread.sleep(AGAIN_MILLIS);
        }
        long listedNanos = System.nanoTime();
        boolean idle = false;
        while (!Thread.currentThread().isInterrupted()) {
            if (System.nanoTime() - listedNanos >= LISTING_NANOS) {
                var _ = list(nodes);
                listedNanos = System.nanoTime();
            }
            idle = !readRound(nodes, idle);
        }
    }

    /** Fetches the list of feeds, which also proves that the node is in contact with all groups. */
    private boolean list(FeedNodes nodes) throws IOException {
        boolean listed = nodes.call(client -> {
                    nodes.discover(client);
                    list(client);
                    return true;
                })
                .isPresent();
        emit(List.of());
        return listed;
    }

    private void list(RespClient client) throws IOException {
        try {
            positions.adopt(((RespReply.Array) client.ask(InternalCommand.FEEDS.array("GROUPS")))
                    .items().stream()
                            .map(feed -> RecordCodec.decode(FeedListing.class, PlainValues.of(feed)))
                            .toList());
        } catch (UserError e) {
            String line = String.valueOf(e.getMessage());
            boolean older = ErrorCode.WRONG_ARITY.matches(line) || ErrorCode.NOT_FINALIZED.matches(line);
            if (!older || positions.usesGroupKeys()) {
                throw e;
            }
            List<RespReply> feeds = ((RespReply.Array) client.ask(InternalCommand.FEEDS.array())).items();
            for (int i = 0; i < feeds.size(); i += 2) {
                positions.adoptSlotKey(
                        ((RespReply.Bulk) feeds.get(i)).text(), ((RespReply.Bulk) feeds.get(i + 1)).text());
            }
        }
    }

    /** Reads each feed once. Returns whether any had changes. */
    private boolean readRound(FeedNodes nodes, boolean block) throws IOException, InterruptedException {
        List<FeedPositions.Feed> feeds = positions.all();
        int blockMillis = block ? Math.ceilDiv(IDLE_MILLIS, feeds.size()) : 0;
        boolean progress = false;
        boolean failed = false;
        for (FeedPositions.Feed feed : feeds) {
            reportWaiting(feed);
            if (positions.isReadable(feed)) {
                Optional<List<FeedChange>> changes = nodes.call(client -> read(client, feed, blockMillis));
                failed |= changes.isEmpty();
                if (changes.isPresent() && !changes.get().isEmpty()) {
                    progress = true;
                    print(feed, positions.advance(feed, changes.get()));
                }
            }
        }
        if (failed && !progress) {
            Thread.sleep(AGAIN_MILLIS);
        }
        return progress;
    }

    private List<FeedChange> read(RespClient client, FeedPositions.Feed feed, int blockMillis) throws IOException {
        try {
            return FeedChange.allOf(
                    blockMillis == 0
                            ? client.ask("XREAD", "COUNT", "1000", "STREAMS", feed.key(), feed.id())
                            : client.ask(
                                    "XREAD",
                                    "COUNT",
                                    "1000",
                                    "BLOCK",
                                    Integer.toString(blockMillis),
                                    "STREAMS",
                                    feed.key(),
                                    feed.id()));
        } catch (UserError e) {
            String line = String.valueOf(e.getMessage());
            if (ErrorCode.FEED_MOVED.matches(line)) {
                // The upgrade was finalized after the last listing.
                list(client);
                if (positions.usesGroupKeys()) {
                    return List.of();
                }
            }
            // If the removed group had unread changes, another feed will wait for them.
            if (!line.startsWith("ENDED ") && !line.startsWith("GONE ") || positions.isAwaited(feed)) {
                throw ImportLink.isTransient(line) ? e : new UserError(feed.name() + ": " + line);
            }
            feed.markRemoved();
            return List.of();
        }
    }

    private void reportWaiting(FeedPositions.Feed feed) {
        FeedPositions.Feed source = feed.awaited();
        if (source == null) {
            waitingSinceNanos.remove(feed);
        } else if (System.nanoTime() - waitingSinceNanos.computeIfAbsent(feed, _ -> System.nanoTime())
                >= WARNING_NANOS) {
            warn(feed.name() + " is waiting for earlier changes of its new slots in " + source.name());
        }
    }

    private void warn(String message) {
        long now = System.nanoTime();
        warnedNanos.values().removeIf(since -> now - since >= WARNING_NANOS);
        if (warnedNanos.putIfAbsent(message, now) == null) {
            spec.commandLine().getErr().println("balsa: " + message);
            spec.commandLine().getErr().flush();
        }
    }

    private void print(FeedPositions.Feed feed, List<FeedChange> changes) throws IOException {
        byte[] glob = pattern.getBytes(StandardCharsets.UTF_8);
        emit(changes.stream()
                .filter(change -> change.matches(glob))
                .map(change -> change.json(feed.name()))
                .toList());
    }

    /** Prints lines, and then saves the positions. */
    private void emit(List<String> lines) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        output.lock();
        try {
            lines.forEach(out::println);
            // A writer on System.out does not see the errors of that stream.
            if (out.checkError() || System.out.checkError()) {
                throw new UserError("cannot write to standard output; the position was not advanced");
            }
            save();
        } finally {
            output.unlock();
        }
    }

    private void save() throws IOException {
        Path file = state;
        List<String> lines = positions.lines();
        if (file == null || lines.equals(saved)) {
            return;
        }
        try {
            WholeFile.write(file, lines);
        } catch (ClosedByInterruptException _) {
            // The printed batch must be recorded before the command stops.
            var _ = Thread.interrupted();
            WholeFile.write(file, lines);
            Thread.currentThread().interrupt();
        }
        saved = lines;
    }
}
