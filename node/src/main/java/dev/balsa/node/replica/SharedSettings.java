package dev.balsa.node.replica;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.state.ScriptLimits;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Settings that every replica must share, because state and order depend on them: the limits of encodings and of
 * scripts. A leader whose own configuration differs from the group's puts its own into the log, as CONFIG SET; a
 * snapshot carries them in an AUX field.
 */
public final class SharedSettings {
    /** The AUX field of a snapshot: the values in the order of {@link EncodingLimits#DIRECTIVES}. */
    static final String FIELD = "balsa-encoding-limits";
    /** As {@link #FIELD}, for {@link ScriptLimits#DIRECTIVES}. */
    static final String SCRIPTS_FIELD = "balsa-script-limits";

    private SharedSettings() {}

    /** Those that a leader has put into the log, and that have not come out of it. Owned by the group's loop. */
    static final class OnTheWay {
        private final AtomicInteger entries = new AtomicInteger();

        /** The entry of some settings. */
        private final class News implements Proposal {
            @Override
            public void failed(RaftFailure failure) {
                entries.decrementAndGet(); // The next leader has its own.
            }
        }

        /** Gives every replica the settings of this node, unless they are in force and no others are on their way. */
        void send(RaftGroup log, GroupEnvironment of, Keyspace keyspace, LongSupplier nowMillis, LongSupplier seeds) {
            if (entries.get() > 0 || differ(of, keyspace)) {
                entries.incrementAndGet();
                log.propose(entry(of, nowMillis.getAsLong(), seeds.getAsLong()), new News());
            }
        }

        /** An entry was applied; {@code proposal} is what its proposer has kept of it. */
        void applied(@Nullable Proposal proposal) {
            if (proposal instanceof News) {
                entries.decrementAndGet();
            }
        }
    }

    /** Whether a node's settings are others than those in force. */
    private static boolean differ(GroupEnvironment of, Keyspace keyspace) {
        return !of.encodingLimits().equals(keyspace.limits())
                || !of.scriptLimits().equals(keyspace.scripts().limits());
    }

    /** The entry that gives every replica these limits. */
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

    /** Whether a command of an entry is one that {@link #apply} takes. */
    public static boolean isOne(CommandSpec spec) {
        return spec.name().equals("config|set");
    }

    /** Whether it was one, and what the log says is in force now. */
    static boolean tryApply(CommandSpec spec, Call call) {
        if (!isOne(spec)) {
            return false;
        }
        try {
            apply(call.args(), call.keyspace());
        } catch (RuntimeException malformed) {
            call.keyspace().listener().failed(spec.name(), malformed);
        }
        return true;
    }

    /** Takes over what the log says. */
    public static void apply(Args args, Keyspace keyspace) {
        EncodingLimits limits = keyspace.limits();
        ScriptLimits scripts = keyspace.scripts().limits();
        for (int i = 2; i + 1 < args.count(); i += 2) {
            long value = Long.parseLong(args.text(i + 1));
            limits = limits.with(args.text(i), (int) value);
            scripts = scripts.with(args.text(i), value);
        }
        keyspace.limits(limits);
        keyspace.scripts().limits(scripts);
    }

    static byte[] toField(ScriptLimits limits) {
        return text(limits.values());
    }

    static ScriptLimits scriptLimits(byte[] field) {
        return ScriptLimits.of(numbers(field));
    }

    static byte[] toField(EncodingLimits limits) {
        return text(limits.values());
    }

    private static byte[] text(List<? extends Number> values) {
        StringBuilder text = new StringBuilder();
        for (Number value : values) {
            text.append(text.isEmpty() ? "" : " ").append(value);
        }
        return bytes(text.toString());
    }

    private static List<Long> numbers(byte[] field) {
        List<Long> values = new ArrayList<>();
        for (String word : new String(field, StandardCharsets.US_ASCII).split(" ", -1)) {
            values.add(Long.valueOf(word));
        }
        return values;
    }

    static EncodingLimits ofField(byte[] field) {
        List<Integer> values = new ArrayList<>();
        for (long value : numbers(field)) {
            values.add((int) value);
        }
        return EncodingLimits.of(values);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
