package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.RandomRequests;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Three replicas that apply one log whose commands fail at random points. One runs undisturbed, one has a snapshot open
 * half of the time, and one is periodically restored from a snapshot. Run by {@link FailingCommandsTest} within
 * {@link FaultyCode}.
 */
public final class FailingReplicas {
    private static final int COMPARED_EVERY = 100;
    /** From this index on, the replicas are compared after every entry, to locate a divergence. */
    private static final int LOOKED_FROM = Integer.getInteger("balsa.from", Integer.MAX_VALUE);

    private static final String SCRIPT =
            "for i, v in ipairs(ARGV) do redis.pcall('append', 'string1', v) end " + "return redis.pcall(unpack(ARGV))";

    private final Random random;
    private final RandomRequests requests;
    private final EventLoop loop = new DefaultEventLoop();
    private final Path directory;
    private final List<Entry> log = new ArrayList<>();
    private long nowMillis = 1_800_000_000_000L;

    /** @param fault the number of the call that fails within the entry's commands, 0 = none */
    private record Entry(ByteBuffer bytes, long fault) {}

    private FailingReplicas(long seed, Path directory) {
        random = new Random(seed);
        requests = new RandomRequests(seed);
        this.directory = directory;
    }

    /** Returns the number of failed commands. */
    public static long run(long seed, int entries, Path directory) throws IOException {
        FailingReplicas replicas = new FailingReplicas(seed, directory);
        replicas.apply(entries);
        return Faults.thrown();
    }

    private void apply(int entries) throws IOException {
        EntryRunner first = runner(new ReplicaState(new Keyspace(16, 1L << 30, true)));
        EntryRunner second = runner(new ReplicaState(new Keyspace(16, 1L << 30, true)));
        EntryRunner third = runner(new ReplicaState(new Keyspace(16, 1L << 30, true)));
        StateSnapshot view = null;
        for (int index = 1; index <= entries; index++) {
            log.add(entry());
            apply(first, index);
            apply(second, index);
            apply(third, index);
            if (index >= LOOKED_FROM) {
                compare("looked at", index, first, third);
            }
            if (index % COMPARED_EVERY == 0) {
                if (view != null) {
                    view.close();
                    view = null;
                }
                compare("with snapshots", index, first, second);
                compare("restored", index, first, third);
                if (random.nextBoolean()) {
                    view = second.state().snapshot();
                }
                if (random.nextInt(3) == 0) {
                    third = restored(third, index);
                    compare("just restored", index, first, third);
                }
            }
        }
        EntryRunner again = runner(new ReplicaState(new Keyspace(16, 1L << 30, true)));
        for (int index = 1; index <= entries; index++) {
            apply(again, index);
        }
        compare("replayed", entries, first, again);
        for (EntryRunner runner : List.of(first, second, third, again)) {
            runner.keyspace().close();
        }
    }

    private EntryRunner runner(ReplicaState state) {
        EncodingLimits limits = EncodingLimits.DEFAULT;
        for (String directive : EncodingLimits.DIRECTIVES) {
            limits = directive.endsWith("entries") ? limits.with(directive, 6) : limits;
        }
        state.keyspace().limits(limits);
        return new EntryRunner(state, new LongReplies(loop), (request, args, took) -> {}, () -> 0);
    }

    private Entry entry() {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        int commands = 1 + random.nextInt(3);
        for (int i = 0; i < commands; i++) {
            List<String> request = requests.next();
            List<String> words = switch (random.nextInt(6)) {
                case 0 -> words(request, "EVAL", SCRIPT, "0");
                case 1 -> transaction(request);
                default -> request;
            };
            entry.append(Args.of(words.toArray(new String[0])), random.nextInt(10) == 0 ? 1 : 0);
        }
        if (random.nextBoolean()) {
            entry.waits();
        }
        nowMillis += random.nextInt(50);
        return new Entry(
                entry.finish(nowMillis, random.nextLong()), random.nextInt(3) == 0 ? 1 + random.nextInt(150) : 0);
    }

    private List<String> transaction(List<String> request) {
        List<String> other = requests.next();
        List<String> all = words(request, "BALSA", "EXEC", "0", "0", String.valueOf(request.size()));
        all.addAll(words(other, "0", String.valueOf(other.size())));
        return all;
    }

    private static List<String> words(List<String> request, String... before) {
        List<String> words = new ArrayList<>(List.of(before));
        words.addAll(request);
        return words;
    }

    private void apply(EntryRunner runner, int index) {
        Entry entry = log.get(index - 1);
        Faults.after(entry.fault());
        try {
            runner.apply(index, 1 + index / 500, entry.bytes().duplicate());
        } finally {
            Faults.after(0);
        }
        while (runner.keyspace().reclaim(64)) {
            // Partially built values are freed like any others.
        }
        runner.keyspace().removeDue(3);
    }

    private EntryRunner restored(EntryRunner of, int index) throws IOException {
        Path file = Files.createTempDirectory(directory, "snapshot");
        try (StateSnapshot view = of.state().snapshot()) {
            SnapshotFiles.write(file, view, new SnapshotFiles.SaveOptions(nowMillis, 0, false, Long.MAX_VALUE));
        }
        of.keyspace().close();
        EntryRunner next = runner(new ReplicaState(new Keyspace(16, 1L << 30, true)));
        ReplicaState loaded = new ReplicaState(new Keyspace(16, 1L << 30, true));
        long time = SnapshotFiles.load(file, loaded);
        next.keyspace().close();
        next.restore(loaded, index, time);
        return next;
    }

    private void compare(String what, int index, EntryRunner one, EntryRunner other) {
        if (!digest(one).equals(digest(other))) {
            Entry last = log.get(index - 1);
            String text = new String(last.bytes().array(), StandardCharsets.ISO_8859_1)
                    .substring(32)
                    .replaceAll("([$*][0-9]+)?\r\n", " ");
            assertThat(content(other))
                    .as("%s, entry %d, fault %d: %s", what, index, last.fault(), text)
                    .containsExactlyEntriesOf(content(one));
            assertThat(digest(other))
                    .as("%s, entry %d, beside keys: %s", what, index, text)
                    .isEqualTo(digest(one));
        }
    }

    private static Map<String, String> content(EntryRunner runner) {
        Map<String, String> keys = new TreeMap<>();
        try (StateSnapshot view = runner.state().snapshot()) {
            view.data().forEach((database, entry) -> {
                byte[] key = entry.segment()
                        .asSlice(entry.keyOffset(), entry.keyLength())
                        .toArray(ValueLayout.JAVA_BYTE);
                keys.put(
                        database + " " + new String(key, StandardCharsets.ISO_8859_1),
                        entry.expireAtMillis() + " "
                                + new String(DumpPayload.dump(entry), StandardCharsets.ISO_8859_1));
            });
        }
        return keys;
    }

    private static DataDigest digest(EntryRunner runner) {
        try (StateSnapshot view = runner.state().snapshot()) {
            return view.digest();
        }
    }
}
