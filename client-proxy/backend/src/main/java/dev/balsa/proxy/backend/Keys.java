package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySink;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import java.util.Arrays;

/** The argument positions of a request's keys. Reusable; owned by one thread. */
public final class Keys {
    private int[] positions = new int[16];
    private int count;
    private final KeySink sink = this::add;

    /**
     * Finds the keys. If the arguments are invalid for the command, finds at most the first key and leaves the error to
     * the executor. Redis' key specs reject PFMERGE with one key in this way, although the command runs.
     */
    public void find(CommandSpec spec, Args args) {
        count = 0;
        if (SpecTable.keys(spec, args, sink) < 0) {
            count = Math.min(count, 1);
        }
    }

    public int count() {
        return count;
    }

    /** Argument index of the {@code i}-th key. */
    public int get(int i) {
        return positions[i];
    }

    private void add(int position) {
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, count * 2);
        }
        positions[count++] = position;
    }
}
