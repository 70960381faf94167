package dev.balsa.chaos.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All operations of a run, in the order in which they were observed. Immutable. */
public record History(List<Op> ops) {
    public History {
        ops = List.copyOf(ops);
    }

    /**
     * The invocation and completion of an operation.
     *
     * @param end null if the operation is indeterminate and may take effect at any time after its invocation
     */
    public record Pair(Op invoke, @Nullable Op end) {
        public boolean ok() {
            return end != null && end.type() == Op.Type.OK;
        }

        public boolean failed() {
            return end != null && end.type() == Op.Type.FAIL;
        }

        /** Returns whether the operation is indeterminate: it may or may not have taken effect. */
        public boolean unknown() {
            return end == null;
        }

        public String f() {
            return invoke.f();
        }

        public long startNanos() {
            return invoke.nanos();
        }

        /** Returns the completion time, or {@link Long#MAX_VALUE} if the operation is indeterminate. */
        public long endNanos() {
            return end == null ? Long.MAX_VALUE : end.nanos();
        }

        /** Returns the index of the completion, or {@link Long#MAX_VALUE} if the operation is indeterminate. */
        public long endIndex() {
            return end == null ? Long.MAX_VALUE : end.index();
        }

        public long startIndex() {
            return invoke.index();
        }

        /** Returns the result if the operation succeeded, otherwise its argument. */
        public Value value() {
            return end != null && end.type() == Op.Type.OK ? end.value() : invoke.value();
        }

        /** Returns a readable description of the operation and its outcome. */
        public String text() {
            String outcome = end == null ? "?" : end.type() == Op.Type.OK ? "ok" : "failed";
            return f() + " " + Edn.write(value()) + " (" + outcome + ", process " + invoke.process() + ", index "
                    + invoke.index() + ")";
        }
    }

    /** The operations of clients, in order of invocation. */
    public List<Pair> pairs() {
        Map<Integer, Integer> open = new HashMap<>();
        List<Pair> pairs = new ArrayList<>();
        for (Op op : ops) {
            if (op.process() == Op.NEMESIS) {
                continue;
            }
            if (op.type() == Op.Type.INVOKE) {
                open.put(op.process(), pairs.size());
                pairs.add(new Pair(op, null));
                continue;
            }
            Integer at = open.remove(op.process());
            if (at == null) {
                throw new IllegalArgumentException("completion without an invocation: " + Edn.write(op));
            }
            if (op.type() != Op.Type.INFO) {
                pairs.set(at, new Pair(pairs.get(at).invoke(), op));
            }
        }
        return pairs;
    }

    /** Returns the operations of the nemesis. */
    public List<Op> faults() {
        return ops.stream().filter(op -> op.process() == Op.NEMESIS).toList();
    }

    public void write(Path file) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (Op op : ops) {
                out.write(Edn.write(op));
                out.newLine();
            }
        }
    }

    public static History read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    /** Parses one operation per line, skipping empty lines and comments ({@code ;}). */
    public static History parse(String text) {
        return new History(text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && line.charAt(0) != ';')
                .map(Edn::readOp)
                .toList());
    }
}
