package dev.balsa.node.state;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.rdb.AuxFields;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.RestartLease;
import dev.balsa.node.state.metadata.SharedConfig;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.log.ClusterVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A part of the replicated state that a snapshot stores in an AUX field of its RDB file. A section that is empty is not
 * written. Field names and encodings are a stored format.
 *
 * @param capture runs on the group's event loop, between two entries
 * @param restore receives each field of this name
 * @param afterKeys whether the section is restored after the keys, because loading a key would affect it
 */
record StateSection(
        String field,
        Function<ReplicaState, Image> capture,
        BiConsumer<ReplicaState, byte[]> restore,
        boolean afterKeys) {
    private static final byte[] EMPTY = {};

    /** All sections, in the order of the file. */
    static final List<StateSection> ALL = List.of(
            of(
                    "balsa-encoding-limits",
                    state -> stored(text(state.keyspace().limits().values())),
                    (state, field) -> state.keyspace()
                            .limits(EncodingLimits.of(
                                    numbers(field).stream().map(Long::intValue).toList()))),
            of(
                            "balsa-watched",
                            state -> stored(state.marks().toBytes()),
                            (state, field) -> state.marks().restore(field))
                    .restoredAfterKeys(),
            of(
                            "balsa-waiting",
                            state -> digested(state.waiters().toBytes(), Waiters::digested),
                            (state, field) -> state.waiters().restore(field))
                    .restoredAfterKeys(),
            metadata(
                    "balsa-users",
                    all -> all.users().version() > 0 ? all.users().toBytes() : EMPTY,
                    (all, field) -> all.with(SharedUsers.of(field))),
            metadata(
                    "balsa-map",
                    all -> all.map().epoch() > 0 ? all.map().bytes() : EMPTY,
                    (all, field) ->
                            all.with(new SharedMap(ClusterMapCodec.decode(field).epoch(), field))),
            metadata(
                    "balsa-stop-lease",
                    all -> all.stopLease().equals(RestartLease.NONE)
                            ? EMPTY
                            : all.stopLease().toBytes(),
                    (all, field) -> all.with(RestartLease.of(field))),
            metadata(
                    "balsa-groups",
                    all -> all.groups().version() > 0 ? all.groups().toBytes() : EMPTY,
                    (all, field) -> all.with(ClusterSpec.of(field))),
            metadata(
                    "balsa-config",
                    all -> all.config().version() > 0 ? all.config().toBytes() : EMPTY,
                    (all, field) -> all.with(SharedConfig.of(field))),
            metadata(
                    "balsa-cluster-id",
                    all -> all.id().getBytes(StandardCharsets.US_ASCII),
                    (all, field) -> all.withId(new String(field, StandardCharsets.US_ASCII))),
            of(
                    SourcePosition.FIELD,
                    state -> stored(state.source().toBytes()),
                    (state, field) -> state.source().restore(field)),
            of(
                            SlotStates.FIELD,
                            state -> digested(state.slots().toBytes(), bytes -> bytes),
                            (state, field) -> state.slots().restore(field))
                    .restoredAfterKeys(),
            of(
                    "balsa-senders",
                    state -> digested(state.sessions().toBytes(), SessionTable::withoutReplies),
                    (state, field) -> state.sessions().restore(field)),
            of(
                    "balsa-loans",
                    state -> digested(state.transactions().toBytes(), TransactionTable::withoutReplies),
                    (state, field) -> state.transactions().restore(field)),
            of(
                    "balsa-branches",
                    state -> digested(state.branches().preparedBytes(), bytes -> bytes),
                    (state, field) -> state.branches().restorePrepared(field)),
            of(
                    "balsa-branch-replies",
                    state -> stored(state.branches().replyBytes()),
                    (state, field) -> state.branches().restoreReplies(field)),
            of(
                    "balsa-scripts",
                    state -> new Encoded(state.scripts().capture(), bytes -> bytes),
                    (state, field) -> state.scripts().restore(field)),
            of(
                    "balsa-undeclared-keys",
                    state -> digested(state.undeclaredKeyUses().toBytes(), bytes -> bytes),
                    (state, field) -> state.undeclaredKeyUses().restore(field)),
            of(
                    "balsa-rewinds",
                    state -> stored(state.rewinds().toBytes()),
                    (state, field) -> state.rewinds().restore(field)),
            of(
                    "balsa-withdrawn-migrations",
                    state -> digested(state.withdrawnMigrations().toBytes(), bytes -> bytes),
                    (state, field) -> state.withdrawnMigrations().restore(field)),
            of(
                    "balsa-skipped-commands",
                    state -> stored(state.skippedCommands().toBytes()),
                    (state, field) -> state.skippedCommands().restore(field)),
            flag("balsa-as-7.2", ClusterVersion.V2),
            flag("balsa-level-3", ClusterVersion.V3),
            of(
                    "balsa-cluster-version",
                    state -> stored(
                            state.version().isBelow(ClusterVersion.V4)
                                    ? EMPTY
                                    : text(List.of(state.version().number()))),
                    (state, field) ->
                            state.raiseVersion(ClusterVersion.of(numbers(field).getFirst()))),
            of(
                    "balsa-script-limits",
                    state -> stored(text(state.scripts().limits().values())),
                    (state, field) -> state.scripts().limits(ScriptLimits.of(numbers(field)))),
            of(
                    "balsa-long-command",
                    state -> stored(state.longCommand().head()),
                    (state, field) -> state.longCommand().restoreHead(field)),
            of(
                    "balsa-long-command-bytes",
                    state -> state.longCommand().captureBytes(),
                    (state, field) -> state.longCommand().restorePiece(field)));

    /** A point-in-time image of a section. Any thread may use it. */
    interface Image {
        void write(String field, AuxFields.Sink sink) throws IOException;

        DataDigest addTo(DataDigest digest);
    }

    /** @param digested selects the part of a non-empty encoding that the digest covers */
    record Encoded(Supplier<byte[]> bytes, UnaryOperator<byte[]> digested) implements Image {
        @Override
        public void write(String field, AuxFields.Sink sink) throws IOException {
            byte[] encoded = bytes.get();
            if (encoded.length > 0) {
                sink.field(field, encoded);
            }
        }

        @Override
        public DataDigest addTo(DataDigest digest) {
            byte[] encoded = bytes.get();
            byte[] part = encoded.length == 0 ? encoded : digested.apply(encoded);
            return digest.plus(0, part, 0, part.length);
        }
    }

    private static StateSection of(
            String field, Function<ReplicaState, Image> capture, BiConsumer<ReplicaState, byte[]> restore) {
        return new StateSection(field, capture, restore, false);
    }

    private StateSection restoredAfterKeys() {
        return new StateSection(field, capture, restore, true);
    }

    private static StateSection metadata(
            String field,
            Function<ClusterMetadata, byte[]> encode,
            BiFunction<ClusterMetadata, byte[], ClusterMetadata> decode) {
        return of(
                field,
                state -> stored(encode.apply(state.cluster())),
                (state, bytes) -> state.cluster(decode.apply(state.cluster(), bytes)));
    }

    /** Returns the section in which the releases before cluster version 4 look for a version. */
    private static StateSection flag(String field, ClusterVersion version) {
        return of(
                field,
                state -> stored(state.version().isBelow(version) ? EMPTY : new byte[] {'1'}),
                (state, _) -> state.raiseVersion(version));
    }

    /** Returns an image that the digest does not cover. */
    private static Image stored(byte[] bytes) {
        return digested(bytes, _ -> EMPTY);
    }

    private static Image digested(byte[] bytes, UnaryOperator<byte[]> part) {
        return new Encoded(() -> bytes, part);
    }

    private static byte[] text(List<? extends Number> values) {
        return String.join(" ", values.stream().map(Number::toString).toList()).getBytes(StandardCharsets.US_ASCII);
    }

    private static List<Long> numbers(byte[] field) {
        return Arrays.stream(new String(field, StandardCharsets.US_ASCII).split(" ", -1))
                .map(Long::valueOf)
                .toList();
    }
}
