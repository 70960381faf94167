package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.command.KeySink;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.resp.Args;
import java.util.Arrays;

/** The keys of one request and the access that it needs to each. Used for one request; owned by one thread. */
final class KeysUsed {
    private int[] positions = new int[8];
    private int[] accesses = new int[8];
    private int count = -1;
    private int access;
    private final KeySink sink = this::add;
    private final boolean exact;

    /** @param exact false to rely on the key specs alone, as logged scripts do below cluster version 4 */
    KeysUsed(boolean exact) {
        this.exact = exact;
    }

    /** Finds the keys on the first call. The command itself reports invalid arguments. */
    void find(CommandSpec spec, Args args) {
        if (count >= 0) {
            return;
        }
        count = 0;
        if (spec.keySpecs().isEmpty()) {
            access = Pattern.BOTH;
            if (spec.firstKey() > 0 && KeyPositions.find(spec, args, sink) < 0) {
                count = 0;
            }
            return;
        }
        if (exact && spec.name().equals("sort")) {
            var _ = KeyPositions.find(spec, args, at -> {
                access = at == 1 ? Pattern.READ : Pattern.WRITE;
                add(at);
            });
            return;
        }
        for (KeySpec keys : spec.keySpecs()) {
            if (exact && keys.flags().contains("NOT_KEY")) {
                continue;
            }
            access = access(spec, keys, args);
            boolean hasGroup = exact && spec.name().equals("xreadgroup");
            if (KeyPositions.find(hasGroup ? behindOptions(keys, args) : keys, args, sink) < 0) {
                // A merge may open its destination even so. ZUNIONSTORE and its like report the syntax first.
                count = exact && !spec.categories().contains("sortedset") ? count : 0;
                return;
            }
        }
    }

    /** The group or the consumer of XREADGROUP may be called STREAMS. */
    private static KeySpec behindOptions(KeySpec keys, Args args) {
        int at = 1;
        while (at < args.count() && !args.is(at, "STREAMS")) {
            at += args.is(at, "GROUP") ? 3 : 1;
        }
        return new KeySpec(keys.flags(), keys.keyword(), at, keys.find());
    }

    int count() {
        return count;
    }

    /** Argument index of the {@code i}-th key. */
    int at(int i) {
        return positions[i];
    }

    /** The access needed for the {@code i}-th key; 0 if only its existence or other metadata is read. */
    int access(int i) {
        return accesses[i];
    }

    private static int access(CommandSpec spec, KeySpec keys, Args args) {
        String flags = keys.flags();
        if (flags.contains("VARIABLE_FLAGS")) {
            return variable(spec.name(), args);
        }
        boolean reads = flags.contains("ACCESS");
        boolean writes = flags.contains("INSERT") || flags.contains("DELETE") || flags.contains("UPDATE");
        return (reads ? Pattern.READ : 0) | (writes ? Pattern.WRITE : 0);
    }

    /** Returns the access of a command whose options determine whether it reads. */
    private static int variable(String command, Args args) {
        return switch (command) {
            case "set" -> {
                boolean get = false;
                for (int i = 3; i < args.count(); i++) {
                    get |= args.is(i, "GET");
                }
                yield get ? Pattern.BOTH : Pattern.WRITE;
            }
            case "bitfield" -> {
                boolean onlyReads = true;
                for (int i = 2; i < args.count(); i += 3) {
                    // GET takes two arguments, the others three; OVERFLOW takes one and does not write.
                    if (args.is(i, "GET") || args.is(i, "OVERFLOW")) {
                        i -= args.is(i, "GET") ? 0 : 1;
                    } else {
                        onlyReads = false;
                        break;
                    }
                }
                yield onlyReads ? Pattern.READ : Pattern.BOTH;
            }
            case "delex" -> Pattern.WRITE;
            default -> Pattern.BOTH;
        };
    }

    private void add(int position) {
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, count * 2);
            accesses = Arrays.copyOf(accesses, count * 2);
        }
        positions[count] = position;
        accesses[count++] = access;
    }
}
