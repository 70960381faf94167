package dev.balsa.node.migrate;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Routes each command to the target group that owns its keys. Used by one thread. */
final class Spread implements AutoCloseable {
    private final List<MigrationTarget.Group> groups;
    private final List<ChangeBatch> batches = new ArrayList<>();
    private final CrossGroupRewrite crossing;
    private final List<Integer> keys = new ArrayList<>();
    private final byte[] groupOf = new byte[Slots.COUNT];
    /** The initial offset of each group. */
    private final long[] had;

    private long end;
    private int database;

    /** @param offset the stream offset of the group that is furthest behind */
    Spread(MigrationTarget target, String id, long offset) throws IOException {
        groups = target.groups();
        had = new long[groups.size()];
        for (int i = 0; i < groups.size(); i++) {
            byte number = (byte) i;
            groups.get(i).slots().stream().forEach(slot -> groupOf[slot] = number);
            batches.add(new ChangeBatch(groups.get(i).target(), id, offset));
            had[i] =
                    groups.size() == 1 ? offset : groups.get(i).target().where().offset();
        }
        crossing = new CrossGroupRewrite();
    }

    /** Advances the offset and the database without a command. */
    void add(long newEnd, int newDatabase) {
        end = newEnd;
        database = newDatabase;
    }

    /** Adds a command for the group that owns this key. */
    void add(long newEnd, int newDatabase, byte[] key, byte[]... command) {
        add(newEnd, newDatabase);
        batches.get(group(key)).add(end, database, command);
    }

    /** Adds a command without keys, which all groups run. */
    void addToAll(long newEnd, int newDatabase, byte[]... command) {
        add(newEnd, newDatabase);
        batches.forEach(batch -> batch.add(end, database, command));
    }

    /** Adds any command, and routes it by its keys. */
    void add(long newEnd, int newDatabase, Args command) throws IOException {
        Command known = batches.size() == 1 ? null : Commands.TABLE.find(command);
        keys.clear();
        if (known == null || SpecTable.keys(known.spec(), command, keys::add) < 0) {
            // With several groups, this is an unknown or malformed command, which one group rejects by name.
            add(newEnd, newDatabase);
            batches.getFirst().add(end, database, copy(command));
        } else if (keys.isEmpty()) {
            addToAll(newEnd, newDatabase, copy(command));
        } else if (keys.stream().map(key -> group(command, key)).distinct().count() == 1) {
            add(newEnd, newDatabase, command.copy(keys.getFirst()), copy(command));
        } else {
            switch (command.text(0).toUpperCase(Locale.ROOT)) {
                case "DEL", "UNLINK" -> split(newEnd, newDatabase, command, command.text(0), 1);
                case "MSET", "MSETNX" -> split(newEnd, newDatabase, command, "MSET", 2);
                case "MSETEX" -> splitWithExpiry(newEnd, newDatabase, command);
                default -> cross(newEnd, newDatabase, command);
            }
        }
    }

    private int group(byte[] key) {
        return groupOf[Slots.slot(key, 0, key.length)];
    }

    private int group(Args command, int key) {
        return groupOf[Slots.slot(command, key)];
    }

    private static byte[][] copy(Args command) {
        return RequestBytes.words(command).toArray(byte[][]::new);
    }

    /** @param words the number of arguments per key, including the key */
    private void split(long newEnd, int newDatabase, Args command, String name, int words) {
        add(newEnd, newDatabase);
        for (int group = 0; group < batches.size(); group++) {
            List<byte[]> part = new ArrayList<>(List.of(MigrationTarget.word(name)));
            for (int key : keys) {
                for (int i = 0; i < words && group(command, key) == group; i++) {
                    part.add(command.copy(key + i));
                }
            }
            if (part.size() > 1) {
                batches.get(group).add(end, database, part.toArray(byte[][]::new));
            }
        }
    }

    /** The condition held on the source, so the parts must not test it again. */
    private void splitWithExpiry(long newEnd, int newDatabase, Args command) {
        add(newEnd, newDatabase);
        List<byte[]> options = IntStream.range(keys.getLast() + 2, command.count())
                .filter(i -> !command.is(i, "NX") && !command.is(i, "XX"))
                .mapToObj(command::copy)
                .toList();
        keys.stream().collect(Collectors.groupingBy(key -> group(command, key))).forEach((group, own) -> {
            List<byte[]> part =
                    new ArrayList<>(List.of(MigrationTarget.word("MSETEX"), MigrationTarget.word("" + own.size())));
            own.forEach(key -> part.addAll(List.of(command.copy(key), command.copy(key + 1))));
            part.addAll(options);
            batches.get(group).add(end, database, part.toArray(byte[][]::new));
        });
    }

    /**
     * Computes the effects of a cross-group command locally, from the groups' values just before it. The keys are
     * changed in reverse order, so that after an interruption the first key still allows the command to be repeated.
     */
    private void cross(long newEnd, int newDatabase, Args command) throws IOException {
        send();
        List<CrossGroupRewrite.Value> values = new ArrayList<>();
        boolean done = false;
        for (int key : keys) {
            byte[] name = command.copy(key);
            int group = group(command, key);
            done |= had[group] >= newEnd;
            values.add(
                    new CrossGroupRewrite.Value(name, groups.get(group).target().value(newDatabase, name)));
        }
        Map<Integer, List<CrossGroupRewrite.Change>> changes =
                crossing.run(newDatabase, command, values, done).reversed().stream()
                        .collect(Collectors.groupingBy(
                                change -> group(change.key()), LinkedHashMap::new, Collectors.toList()));
        for (Map.Entry<Integer, List<CrossGroupRewrite.Change>> own : changes.entrySet()) {
            ChangeBatch batch = batches.get(own.getKey());
            // A group skips an offset that it has reached, so each change takes another one inside the command.
            long offset = newEnd - own.getValue().size();
            for (CrossGroupRewrite.Change change : own.getValue()) {
                batch.add(offset++, change.database(), change.command());
            }
            batch.reach(newEnd, newDatabase);
            batch.send();
            groups.get(own.getKey()).target().awaitApplied();
        }
        add(newEnd, newDatabase);
    }

    boolean isLarge() {
        return batches.stream().anyMatch(ChangeBatch::isLarge);
    }

    /** Sends all batches to the target asynchronously. */
    void send() throws IOException {
        for (ChangeBatch batch : batches) {
            batch.reach(end, database);
            batch.send();
        }
    }

    @Override
    public void close() {
        crossing.close();
    }
}
