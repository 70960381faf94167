package dev.balsa.node.replica;

import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Settings that must be equal on all replicas, because state and iteration order depend on them: the encoding limits
 * and the script limits. A leader whose configuration differs from the group's logs its own values as CONFIG SET. A
 * snapshot stores them in an AUX field.
 */
final class SharedSettings {
    private SharedSettings() {}

    /** Tracks the settings entries that a leader has proposed and not yet applied. Owned by the group's loop. */
    static final class PendingSettings {
        private final AtomicInteger entries = new AtomicInteger();
        private final GroupContext group;

        PendingSettings(GroupContext group) {
            this.group = group;
        }

        /** The proposal of a settings entry. */
        private final class SettingsEntry implements Proposal {
            @Override
            public void failed(RaftFailure failure) {
                entries.decrementAndGet();
                group.applied.execute(() -> group.retry(PendingSettings.this::send));
            }
        }

        /** Replicates this node's settings, unless they are in force and no other settings are in flight. */
        void send() {
            if (entries.get() > 0 || differ(group.environment, group.runner.state())) {
                entries.incrementAndGet();
                group.log()
                        .propose(
                                entry(group.environment, group.clock.nowMillis(), group.seeds.next()),
                                new SettingsEntry());
            }
        }

        /** Called when an entry has been applied. {@code proposal} is null unless this replica proposed it. */
        void applied(@Nullable Proposal proposal) {
            if (proposal instanceof SettingsEntry) {
                entries.decrementAndGet();
            }
        }
    }

    /** Returns whether a node's settings differ from those in force. */
    private static boolean differ(GroupEnvironment of, ReplicaState state) {
        return !of.encodingLimits().equals(state.keyspace().limits())
                || !of.scriptLimits().equals(state.scripts().limits());
    }

    /** Builds the entry that sets these limits on every replica. */
    static ByteBuffer entry(GroupEnvironment of, long nowMillis, long seed) {
        EncodingLimits limits = of.encodingLimits();
        ScriptLimits scripts = of.scriptLimits();
        List<byte[]> words = new ArrayList<>(List.of(bytes("CONFIG"), bytes("SET")));
        for (int i = 0; i < EncodingLimits.DIRECTIVES.size(); i++) {
            words.add(bytes(EncodingLimits.DIRECTIVES.get(i)));
            words.add(bytes(limits.values().get(i).toString()));
        }
        for (int i = 0; i < ScriptLimits.DIRECTIVES.size(); i++) {
            words.add(bytes(ScriptLimits.DIRECTIVES.get(i)));
            words.add(bytes(scripts.values().get(i).toString()));
        }
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of(words.toArray(new byte[0][])), 0);
        return entry.finish(nowMillis, seed);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
