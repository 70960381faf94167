package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.UserRights;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.rdb.RdbListener;
import dev.balsa.node.engine.rdb.RdbReader;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/*
 *     == name          a scenario, which starts with an empty keyspace
 *     > word ...       a request
 *     < reply          its reply, in RESP2
 *     = field value    an AUX field of the snapshot that the request has changed
 *
 * Bytes are URL-encoded. With -Dbalsa.record=true the test writes the replies and the fields into the file; that is
 * meant for a checkout of a release.
 */

/** The internal commands produce the same replies and snapshot sections as in the previous release. */
class ReleasedBytesTest {
    private static final Path FILE = Path.of("src/test/resources/released/state-bytes.txt");
    private static final long NOW_MILLIS = 1_767_225_600_000L;

    @TempDir
    private Path directory;

    @Test
    void replies_and_snapshot_sections_are_unchanged() throws IOException {
        String[] scenarios = Files.readString(FILE).split("(?m)^(?=== )", -1);
        StringBuilder actual = new StringBuilder(scenarios[0]);
        for (int i = 1; i < scenarios.length; i++) {
            play(scenarios[i].lines().toList())
                    .forEach(line -> actual.append(line).append('\n'));
        }
        if (Boolean.getBoolean("balsa.record")) {
            Files.writeString(FILE, actual);
        }
        assertThat(FILE).hasContent(actual.toString());
    }

    private List<String> play(List<String> scenario) throws IOException {
        List<String> lines = new ArrayList<>(scenario.subList(0, 1));
        try (ReplicaState state = state()) {
            state.keyspace().time(NOW_MILLIS, NOW_MILLIS);
            Map<String, String> before = Map.of();
            for (String request :
                    scenario.stream().filter(line -> line.startsWith("> ")).toList()) {
                lines.add(request);
                lines.add("< " + run(state, request.substring(2)));
                Map<String, String> after = sections(state);
                Set<String> names = new TreeSet<>(after.keySet());
                names.addAll(before.keySet());
                for (String name : names) {
                    if (!Objects.equals(before.get(name), after.get(name))) {
                        lines.add("= " + name + " " + after.getOrDefault(name, "(removed)"));
                    }
                }
                try (ReplicaState loaded = state()) {
                    long millis = SnapshotFiles.load(directory, loaded);
                    loaded.keyspace().time(millis, millis);
                    assertThat(sections(loaded)).as("loaded after %s", request).isEqualTo(after);
                }
                before = after;
            }
        }
        return lines;
    }

    private static ReplicaState state() {
        return new ReplicaState(16, 1L << 30);
    }

    private static String run(ReplicaState state, String request) {
        Args args = Args.of(Arrays.stream(request.split(" ", -1))
                .map(word -> URLDecoder.decode(word, StandardCharsets.ISO_8859_1))
                .toArray(String[]::new));
        Command command = Objects.requireNonNull(Commands.TABLE.find(args), request);
        if (!command.spec().accepts(args.count())) {
            return "(arity)";
        }
        RespWriter reply = new RespWriter(256);
        Scripting scripting = new Scripting(Commands.TABLE, new Scripting.Surroundings() {
            @Override
            public Scripting.Rights rights(String user, String rules) {
                return new UserRights().of(user, rules);
            }
        });
        scripting.version(ClusterVersion.V3);
        Call call = new Call(state, args, reply, scripting).next(0, 1);
        command.run(command.spec().isWrite() ? call.mayWait(call.state().waiters()) : call);
        Waiters.BlockRequest wish = call.blockRequest();
        return wish == null
                ? encode(reply.copy())
                : "(waiter " + state.waiters().add(0, wish) + ")";
    }

    /** Writes a snapshot and returns Balsa's own fields. */
    private Map<String, String> sections(ReplicaState state) throws IOException {
        try (StateSnapshot view = state.snapshot()) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(NOW_MILLIS, 0, false, Long.MAX_VALUE));
        }
        Map<String, String> fields = new TreeMap<>();
        try (ReplicaState scratch = state()) {
            RdbReader.load(directory.resolve(SnapshotFiles.FILE), scratch.keyspace(), new RdbListener() {
                @Override
                public void field(String name, byte[] value) {
                    if (name.startsWith("balsa-")) {
                        fields.put(name, encode(value));
                    }
                }

                @Override
                public void moved(long bytes, long keys) {}
            });
        }
        return fields;
    }

    private static String encode(byte[] bytes) {
        return URLEncoder.encode(new String(bytes, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
    }
}
