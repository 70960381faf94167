package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.SplitKeys;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * MSET, MGET, DEL and EXISTS over two pairs of keys in different groups, and RENAME of one key between three names in
 * one group. The frontend may split a command by group, so the guarantee is that each pair is read and written
 * atomically.
 */
final class MultiWorkload implements Workload {
    /** Slots 15495 and 3300, which are in different groups whenever there are several. */
    private static final List<String> TAGS = List.of("{a}", "{b}");

    private static final int OPERATIONS_A_KEY = 400;
    private static final int PLACES = 3;

    private final KeyRotation keys = new KeyRotation(1, OPERATIONS_A_KEY);
    private long value;

    @Override
    public List<Operation> first() {
        return List.of(new Operation("place", Value.nil(), client -> client.write("SET", place(0), "here")));
    }

    private static String place(long number) {
        return "{a}place:" + number;
    }

    @Override
    public Operation next(Random random, int number) {
        switch (random.nextInt(10)) {
            case 0 -> {
                return rename(random.nextInt(PLACES), random.nextInt(1, PLACES));
            }
            case 1 -> {
                return new Operation("where", Value.nil(), client -> client.read("MGET", place(0), place(1), place(2)));
            }
            default -> {}
        }
        KeyRotation.Key chosen = keys.next(random);
        long key = chosen.number();
        if (chosen.isReadOnly() || random.nextInt(2) == 0) {
            return new Operation(
                    "read",
                    Value.vector(Value.of(key), Value.nil()),
                    client -> Value.vector(Value.of(key), numbers(client.read(command("MGET", key, "")))));
        }
        return switch (random.nextInt(6)) {
            case 0 ->
                new Operation(
                        "delete",
                        Value.vector(Value.of(key), Value.nil()),
                        client -> Value.vector(Value.of(key), split(client, command("DEL", key, ""))));
            case 1 ->
                new Operation(
                        "exists",
                        Value.vector(Value.of(key), Value.nil()),
                        client -> Value.vector(Value.of(key), client.read(command("EXISTS", key, ""))));
            default -> {
                long fresh = ++value;
                Value argument = Value.numbers(List.of(key, fresh));
                yield new Operation("write", argument, client -> {
                    split(client, command("MSET", key, Long.toString(fresh)));
                    return argument;
                });
            }
        };
    }

    private static Operation rename(int from, int step) {
        int to = (from + step) % PLACES;
        return new Operation("rename", Value.numbers(List.of((long) from, (long) to)), client -> {
            try {
                client.write("RENAME", place(from), place(to));
            } catch (Refused refused) {
                throw refused.reason().startsWith("ERR no such key") ? new Refused("") : refused;
            }
            return Value.numbers(List.of((long) from, (long) to));
        });
    }

    /** Runs a split command. An error means that one part was not executed, but others may have been. */
    private static Value split(Client client, String[] command) throws IOException, Refused {
        try {
            return client.write(command);
        } catch (Refused refused) {
            throw client.partly(refused);
        }
    }

    private static String[] command(String name, long key, String value) {
        List<String> words = new ArrayList<>(List.of(name));
        for (int i = 0; i < 2; i++) {
            // The groups' keys are interleaved, so the frontend has to reassemble the reply.
            for (String tag : TAGS) {
                words.add(tag + "pair:" + key + ":" + i);
                if (!value.isEmpty()) {
                    words.add(value);
                }
            }
        }
        return words.toArray(String[]::new);
    }

    /** The four values in the order of {@link #command}, nil for a key that does not exist. */
    private static Value numbers(Value replies) {
        return Value.vector(replies.asList().stream()
                .map(reply -> reply.isNil() ? reply : Value.of(Client.number(reply, 0)))
                .toList());
    }

    @Override
    public void onCompletion(Operation operation, Op.Type outcome) {
        if (!operation.f().equals("rename") && !operation.f().equals("where")) {
            keys.onCompletion(operation, outcome);
        }
    }

    @Override
    public Checker checker() {
        return new SplitKeys();
    }
}
