package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.LargeValue;
import dev.balsa.chaos.check.Linearizability;
import dev.balsa.chaos.client.Bulk;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * SET, APPEND, SETRANGE and GET of large strings, and RPUSH and LRANGE of large elements, on a few keys at a time. Each
 * block of a value identifies the operation that wrote it, so a reader can detect a torn value.
 */
final class LargeWorkload implements HeavyWorkload {
    /** The number of keys in use, one of which is a list. */
    private static final int KEYS = 3;
    /** The number of retired keys to keep. Commands in flight could re-create a key, so its deletion is delayed. */
    private static final int OLD_KEYS = 1;

    private static final int OPERATIONS_A_KEY = 50;
    private static final int BLOCKS_MIN = 16;
    /** The ratio of the largest value to the smallest piece. */
    private static final int SPREAD = 256;

    private static final int BLOCKS_A_MEBIBYTE = (1 << 20) / Piece.BLOCK_BYTES;

    private final int blocksMax;
    private final List<Key> keys = new ArrayList<>();
    private final Queue<Long> old = new ConcurrentLinkedQueue<>();
    private long count;

    /** The state of a key while it is in use. */
    private static final class Key {
        final long number;
        final int blocksMax;
        final UnreadWrites unread = new UnreadWrites();
        int operations;
        /** The size of the value, assuming that all writes succeeded. */
        int blocks;

        Key(long number, int blocksMax) {
            this.number = number;
            this.blocksMax = blocksMax;
        }

        String name() {
            return "large:" + number;
        }

        boolean isList() {
            return number % KEYS == 0;
        }
    }

    /** @param mebibytesMax the maximum size of a value */
    LargeWorkload(int mebibytesMax) {
        this.blocksMax = mebibytesMax * BLOCKS_A_MEBIBYTE;
    }

    @Override
    public int rateMax() {
        return blocksMax > SPREAD * BLOCKS_MIN ? 1 : 3;
    }

    @Override
    public Operation next(Random random, int number) {
        if (old.size() > OLD_KEYS) {
            return delete(old.remove(), true);
        }
        while (keys.size() < KEYS) {
            // Most keys get a smaller limit, which keeps the load on the machine moderate.
            keys.add(new Key(keys.size(), blocksMax >> random.nextInt(4)));
        }
        int place = random.nextInt(KEYS);
        Key key = keys.get(place);
        if (key.operations++ == OPERATIONS_A_KEY) {
            old.add(key.number);
            key = new Key(key.number + KEYS, blocksMax >> random.nextInt(4));
            keys.set(place, key);
        }
        Operation operation = key.unread.isFull() || random.nextInt(4) == 0 ? read(key) : nextWrite(random, key);
        key.unread.onInvocation(operation);
        return operation;
    }

    @Override
    public void onCompletion(Operation operation, Op.Type outcome) {
        long number = operation.argument().asList().getFirst().asLong();
        Key key = keys.get((int) (number % KEYS));
        if (key.number == number) {
            key.unread.onCompletion(operation, outcome);
        }
    }

    private Operation nextWrite(Random random, Key key) {
        Piece piece = new Piece(++count, blocks(random, key.blocksMax));
        boolean full = key.blocks + piece.blocks() > key.blocksMax;
        if (key.isList()) {
            key.blocks = full ? 0 : key.blocks + piece.blocks();
            return full ? delete(key.number, false) : write("append", key, piece, "RPUSH", key.name());
        }
        if (full || random.nextInt(4) == 0) {
            key.blocks = piece.blocks();
            return write("write", key, piece, "SET", key.name());
        }
        if (random.nextBoolean()) {
            key.blocks += piece.blocks();
            return write("append", key, piece, "APPEND", key.name());
        }
        int at = random.nextInt(key.blocks + 1);
        key.blocks = Math.max(key.blocks, at + piece.blocks());
        return range(key, at, piece);
    }

    /**
     * Returns a Pareto-distributed size: each doubling is half as likely, so large pieces are rare but account for much
     * of the data.
     */
    private int blocks(Random random, int most) {
        return (int) Math.min(most, Math.max(BLOCKS_MIN, blocksMax / SPREAD) / (1 - random.nextDouble()));
    }

    private static Operation write(String f, Key key, Piece piece, String... command) {
        Value argument =
                Value.vector(Value.of(key.number), Value.numbers(List.of(piece.number(), (long) piece.blocks())));
        return new Operation(f, argument, sending(argument, piece, command));
    }

    private static Operation range(Key key, int at, Piece piece) {
        Value argument = Value.vector(
                Value.of(key.number), Value.numbers(List.of((long) at, piece.number(), (long) piece.blocks())));
        return new Operation(
                "range",
                argument,
                sending(argument, piece, "SETRANGE", key.name(), Long.toString((long) at * Piece.BLOCK_BYTES)));
    }

    private static Body sending(Value argument, Bulk value, String... command) {
        return client -> {
            try {
                client.write(value, command);
                return argument;
            } catch (SocketTimeoutException late) {
                throw AnyCommand.unanswered(late, command);
            }
        };
    }

    private static Operation read(Key key) {
        return new Operation("read", Value.vector(Value.of(key.number), Value.nil()), client -> {
            String[] command =
                    key.isList() ? new String[] {"LRANGE", key.name(), "0", "-1"} : new String[] {"GET", key.name()};
            Piece.Reader reader = new Piece.Reader();
            try {
                client.read(reader, command);
            } catch (SocketTimeoutException late) {
                throw AnyCommand.unanswered(late, command);
            }
            return Value.vector(Value.of(key.number), reader.value());
        });
    }

    /**
     * Deletes a key. A retired key is retried until the deletion succeeds, because leftover values would fill the
     * memory.
     */
    private Operation delete(long key, boolean isOld) {
        Value argument = Value.vector(Value.of(key), Value.nil());
        return new Operation("delete", argument, client -> {
            boolean done = false;
            try {
                client.write("DEL", "large:" + key);
                done = true;
            } finally {
                if (isOld && !done) {
                    old.add(key);
                }
            }
            return argument;
        });
    }

    @Override
    public List<Operation> last() {
        return keys.stream().map(LargeWorkload::read).toList();
    }

    @Override
    public Checker checker() {
        return new Answers(Linearizability.of(new LargeValue()));
    }
}
