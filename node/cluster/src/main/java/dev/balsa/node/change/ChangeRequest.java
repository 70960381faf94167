package dev.balsa.node.change;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The message {@code BALSA CHANGE PLAN|APPLY|PROGRESS type <change> [<field> <value> ...]}. Its reply is an {@link
 * Outcome}.
 */
public record ChangeRequest(Mode mode, Change change) {
    public enum Mode {
        /** Validates the change and describes it: a dry run. */
        PLAN,
        /** Validates the change and stores it. The controllers then carry it out. */
        APPLY,
        /** Reports on a change that was applied. */
        PROGRESS
    }

    public List<byte[]> words() {
        return InternalCommand.CHANGE.words(mode, RecordCodec.words(change));
    }

    /** @throws IllegalArgumentException if the message is malformed */
    public static ChangeRequest of(Args args) {
        Mode mode = Stream.of(Mode.values())
                .filter(known -> args.is(2, known.name()))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("the mode must be PLAN, APPLY or PROGRESS"));
        List<String> words = IntStream.range(3, args.count())
                .mapToObj(i -> new String(args.copy(i), StandardCharsets.UTF_8))
                .toList();
        Change change = RecordCodec.decode(Change.class, words);
        // An option of a newer tool must not be ignored.
        if (RecordCodec.words(change).size() != words.size()) {
            throw new IllegalArgumentException("the change has an unknown or repeated field");
        }
        return new ChangeRequest(mode, change);
    }
}
