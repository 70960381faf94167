package dev.balsa.proto.command;

import dev.balsa.proto.resp.Args;
import java.util.stream.IntStream;

/** Finds the arguments of a request that name databases. Stateless and thread-safe. */
public final class DatabasePositions {
    private DatabasePositions() {}

    /** Returns the positions in order. The command itself reports an argument that is not a valid number. */
    public static IntStream find(CommandSpec spec, Args args) {
        return switch (spec.name()) {
            case "select", "swapdb" -> IntStream.range(1, args.count());
            case "move" -> IntStream.range(2, Math.min(3, args.count()));
            case "copy" -> IntStream.range(4, args.count()).filter(at -> args.is(at - 1, "DB"));
            default -> IntStream.empty();
        };
    }
}
