package dev.balsa.proxy.twophase;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/*
 * Commands on different keys commute, so each group can execute its own commands, in their order. Only a command that
 * spans groups needs copies. It runs in the coordinator, and so does every command that shares a key with it:
 *
 *     queued     HSET a f 1 | RENAME b z | INCR b | DEL a y         a and b in group 0, y and z in group 1
 *     group 0    HSET a f 1                         DEL a           the branch of a participant
 *     group 1                 RENAME b z   INCR b   DEL y           the coordinator, with a copy of b
 */
/** Assigns the commands of a MULTI transaction to groups, and merges their replies. Immutable. */
final class TransactionPlan {
    private final SlotMap slots;
    private final int coordinator;
    /** The parts of each queued command. */
    private final List<List<Part>> commands = new ArrayList<>();

    private final List<Part> parts = new ArrayList<>();
    private final Set<byte[]> copied = new TreeSet<>(Arrays::compare);

    /** A command, or its share for one key. */
    private static final class Part {
        final Step step;
        final List<byte[]> keys = new ArrayList<>();
        int group;

        Part(Step step, KeyNames names) {
            this.step = step;
            names.addTo(keys, step.entry(), step.args());
        }
    }

    /**
     * @param needed further keys that the coordinator needs, for SORT patterns or for scripts
     * @param scriptsMaySpan whether scripts may use undeclared keys of other groups
     */
    TransactionPlan(
            CrossGroupCommand transaction,
            SlotMap slots,
            int coordinator,
            List<byte[]> needed,
            boolean scriptsMaySpan) {
        this.slots = slots;
        this.coordinator = coordinator;
        boolean readsAnyKey = transaction.mayUseAnyKey();
        KeyNames names = new KeyNames();
        for (Step step : transaction.steps()) {
            Part whole = new Part(step, names);
            commands.add(!readsAnyKey && isSplit(step) && spansGroups(whole) ? split(step, names) : List.of(whole));
            parts.addAll(commands.getLast());
        }
        ArrayDeque<byte[]> toCopy = new ArrayDeque<>(needed);
        for (Part part : parts) {
            boolean spans = readsAnyKey
                    || spansGroups(part)
                    || scriptsMaySpan
                            && part.step.runsScript()
                            && !ScriptKeys.shareHashTag(ScriptRequests.withoutUser(part.step.args()));
            part.group = spans || part.keys.isEmpty() ? coordinator : slots.groupOf(part.keys.getFirst());
            toCopy.addAll(spans ? part.keys : List.of());
        }
        if (!toCopy.isEmpty()) {
            copy(toCopy);
        }
    }

    private boolean spansGroups(Part part) {
        return part.keys.size() > 1
                && part.keys.stream().mapToInt(slots::groupOf).distinct().count() > 1;
    }

    /** Returns whether the command is the same as one command for each key, as DEL, MGET and MSET are. */
    private static boolean isSplit(Step step) {
        CommandSpec spec = step.entry().spec();
        return step.entry().kind() == CommandEntry.Kind.SPLIT
                && spec.firstKey() == 1
                && spec.lastKey() == -1
                && (step.args().count() - 1) % spec.keyStep() == 0;
    }

    private static List<Part> split(Step step, KeyNames names) {
        List<Part> each = new ArrayList<>();
        Args args = step.args();
        int width = step.entry().spec().keyStep();
        for (int at = 1; at < args.count(); at += width) {
            Args one = RequestBytes.slice(args, 0, 1);
            for (int i = at; i < at + width; i++) {
                one.add(args.offset(i), args.length(i));
            }
            each.add(new Part(new Step(step.database(), step.entry(), one), names));
        }
        return each;
    }

    /** Moves the commands on these keys to the coordinator, and then those on their other keys. */
    private void copy(ArrayDeque<byte[]> keys) {
        // A script may use any key in the slots of its declared keys.
        BitSet scriptSlots = new BitSet();
        parts.stream()
                .filter(part -> part.step.runsScript())
                .flatMap(part -> part.keys.stream())
                .forEach(key -> scriptSlots.set(slotOf(key)));
        Map<byte[], List<Part>> users = new TreeMap<>(Comparator.comparingInt(TransactionPlan::slotOf)
                .thenComparing((one, other) -> scriptSlots.get(slotOf(one)) ? 0 : Arrays.compare(one, other)));
        parts.forEach(part -> part.keys.forEach(
                key -> users.computeIfAbsent(key, _ -> new ArrayList<>()).add(part)));
        for (byte[] key = keys.poll(); key != null; key = keys.poll()) {
            copied.add(key);
            for (Part part : Objects.requireNonNullElse(users.remove(key), List.<Part>of())) {
                if (part.group != coordinator) {
                    part.group = coordinator;
                    keys.addAll(part.keys);
                }
            }
        }
    }

    private static int slotOf(byte[] key) {
        return Slots.slot(key, 0, key.length);
    }

    /** Returns whether the coordinator needs the value of a participant's key. */
    boolean isCopied(byte[] key) {
        return copied.contains(key);
    }

    /** Returns the commands that a group executes. */
    List<Step> steps(int group) {
        return parts.stream()
                .filter(part -> part.group == group)
                .map(part -> part.step)
                .toList();
    }

    /** Returns the participants that execute commands. */
    Set<Integer> branches() {
        return parts.stream()
                .map(part -> part.group)
                .filter(group -> group != coordinator)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the reply to EXEC, given the array of replies from the coordinator and from each branch. */
    byte[] merge(Map<Integer, byte[]> replies) {
        Map<Integer, Iterator<byte[]>> unread = new HashMap<>();
        replies.forEach((group, array) -> unread.put(group, elements(array).iterator()));
        RespWriter out = new RespWriter(
                replies.values().stream().mapToInt(array -> array.length).sum());
        out.array(commands.size());
        for (List<Part> command : commands) {
            merge(
                    command.stream()
                            .map(part -> Objects.requireNonNull(unread.get(part.group))
                                    .next())
                            .toArray(byte[][]::new),
                    out);
        }
        return out.copy();
    }

    private static void merge(byte[][] shares, RespWriter out) {
        byte[] first =
                Stream.of(shares).filter(share -> share[0] == '-').findFirst().orElse(shares[0]);
        if (shares.length > 1 && first[0] == ':') {
            out.integer(ReplyBytes.sum(shares));
        } else if (shares.length > 1 && first[0] == '*') {
            out.array(shares.length);
            for (byte[] share : shares) {
                int from = ReplyBytes.lineEnd(share, 0);
                out.raw(share, from, share.length - from);
            }
        } else {
            out.raw(first, 0, first.length);
        }
    }

    private static List<byte[]> elements(byte[] array) {
        List<byte[]> elements = new ArrayList<>();
        for (int at = ReplyBytes.lineEnd(array, 0); at < array.length; at += elements.getLast().length) {
            elements.add(ReplyBytes.at(array, at));
        }
        return elements;
    }
}
