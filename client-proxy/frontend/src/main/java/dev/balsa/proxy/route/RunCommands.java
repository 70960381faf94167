package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Run;
import java.util.Arrays;

/** The decoded commands of a run, with their rows and a copy of their bytes. Immutable. */
public final class RunCommands {
    /** The fields of a command in {@link #layout}, which are followed by the offset and length of each argument. */
    private static final int START = 0;

    private static final int END = 1;
    private static final int ROW = 2;
    private static final int SLOT = 3;
    private static final int ARGUMENTS = 4;

    private final CommandIndex rows;
    private final byte[] bytes;
    /** The position of each command in {@link #layout}, and the end of the last. */
    private final int[] positions;

    private final int[] layout;
    private final int writes;

    private RunCommands(CommandIndex rows, byte[] bytes, int[] positions, int[] layout, int writes) {
        this.rows = rows;
        this.bytes = bytes;
        this.positions = positions;
        this.layout = layout;
        this.writes = writes;
    }

    /** Collects commands that are adjacent in an array. Reused; owned by one thread. */
    public static final class Builder {
        private final int[] positions = new int[Run.SIZE_MAX + 1];
        private int[] layout = new int[10 * Run.SIZE_MAX];
        private int size;
        private int writes;
        private int from;
        private int to;

        public void clear() {
            size = 0;
            writes = 0;
        }

        public int size() {
            return size;
        }

        /** @param slot as {@link Router#slot} has returned it */
        public void add(CommandEntry entry, Args args, int slot) {
            from = size == 0 ? args.start() : from;
            to = args.end();
            int at = positions[size];
            int end = at + ARGUMENTS + 2 * args.count();
            if (end > layout.length) {
                layout = Arrays.copyOf(layout, 2 * end);
            }
            layout[at + START] = args.start() - from;
            layout[at + END] = to - from;
            layout[at + ROW] = entry.index();
            layout[at + SLOT] = slot;
            for (int i = 0; i < args.count(); i++) {
                layout[at + ARGUMENTS + 2 * i] = args.offset(i) - from;
                layout[at + ARGUMENTS + 2 * i + 1] = args.length(i);
            }
            writes += entry.writes() ? 1 : 0;
            positions[++size] = end;
        }

        /** @param array the array of the arguments that were added */
        public RunCommands build(CommandIndex rows, byte[] array) {
            return new RunCommands(
                    rows,
                    Arrays.copyOfRange(array, from, to),
                    Arrays.copyOf(positions, size + 1),
                    Arrays.copyOf(layout, positions[size]),
                    writes);
        }
    }

    public int size() {
        return positions.length - 1;
    }

    int writes() {
        return writes;
    }

    public byte[] bytes() {
        return bytes;
    }

    public CommandEntry entry(int i) {
        return rows.entry(layout[positions[i] + ROW]);
    }

    public int slot(int i) {
        return layout[positions[i] + SLOT];
    }

    Args args(int i, Args view) {
        view.reset(bytes);
        for (int at = positions[i] + ARGUMENTS; at < positions[i + 1]; at += 2) {
            view.add(layout[at], layout[at + 1]);
        }
        view.span(layout[positions[i] + START], layout[positions[i] + END]);
        return view;
    }
}
