package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.EachKey;
import dev.balsa.chaos.check.SetMembers;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.workload.Workload.Operation;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Unique numbers that commands append to lists. An acknowledged command must have left exactly one mark. Owned by a
 * workload and guarded by its lock.
 */
final class Marks {
    private static final int MARKS_A_KEY = 400;

    private final String prefix;
    private long count;

    /** @param prefix the prefix of the lists' keys */
    Marks(String prefix) {
        this.prefix = prefix;
    }

    /** A mark and the list that receives it. */
    record Mark(String list, String number, Value value) {}

    Mark next() {
        long number = ++count;
        long key = number / MARKS_A_KEY;
        return new Mark(list(key), Long.toString(number), Value.numbers(List.of(key, number)));
    }

    /** Returns an operation that reads the newest list. */
    Operation read() {
        return read(count / MARKS_A_KEY);
    }

    List<Operation> readAll() {
        return LongStream.rangeClosed(0, count / MARKS_A_KEY)
                .mapToObj(this::read)
                .toList();
    }

    private Operation read(long key) {
        return new Operation(
                "read",
                Value.vector(Value.of(key), Value.nil()),
                client -> Value.vector(Value.of(key), Client.numbers(client.read("LRANGE", list(key), "0", "-1"))));
    }

    private String list(long key) {
        return prefix + "marks:" + key;
    }

    /** Returns the checker for the operations {@code add} and {@code read}. */
    static Checker checker() {
        return new EachKey(new SetMembers(), Set.of("add", "read"));
    }
}
