package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import java.util.Arrays;

/** The decoded commands of a run, with their rows and a copy of their bytes. Immutable. */
public final class RunCommands {
    /** Longer runs would save little more, and their keys would not all stay in the CPU cache. */
    public static final int SIZE_MAX = 64;

    /** The fields of a command in {@link #layout}, which are followed by the offset and length of each argument. */
    private static final int START = 0;

    private static final int END = 1;
    private static final int SLOT = 2;
    private static final int ARGUMENTS = 3;

    private final byte[] bytes;
    private final CommandEntry[] entries;
    /** The position of each command in {@link #layout}, and the end of the last. */
    private final int[] positions;

    private final int[] layout;

    private RunCommands(byte[] bytes, CommandEntry[] entries, int[] positions, int[] layout) {
        this.bytes = bytes;
        this.entries = entries;
        this.positions = positions;
        this.layout = layout;
    }

    /** Collects commands that are adjacent in an array. Reused; owned by one thread. */
    public static final class Builder {
        private final CommandEntry[] entries = new CommandEntry[SIZE_MAX];
        private final int[] positions = new int[SIZE_MAX + 1];
        private int[] layout = new int[8 * SIZE_MAX];
        private int size;
        private int from;
        private int to;

        public void clear() {
            size = 0;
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
            layout = end <= layout.length ? layout : Arrays.copyOf(layout, 2 * end);
            layout[at + START] = args.start() - from;
            layout[at + END] = to - from;
            layout[at + SLOT] = slot;
            for (int i = 0; i < args.count(); i++) {
                layout[at + ARGUMENTS + 2 * i] = args.offset(i) - from;
                layout[at + ARGUMENTS + 2 * i + 1] = args.length(i);
            }
            entries[size++] = entry;
            positions[size] = end;
        }

        /** @param array the array of the arguments that were added */
        public RunCommands build(byte[] array) {
            return new RunCommands(
                    Arrays.copyOfRange(array, from, to),
                    Arrays.copyOf(entries, size),
                    Arrays.copyOf(positions, size + 1),
                    Arrays.copyOf(layout, positions[size]));
        }
    }

    public int size() {
        return entries.length;
    }

    public int bytes() {
        return bytes.length;
    }

    public CommandEntry entry(int i) {
        return entries[i];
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
