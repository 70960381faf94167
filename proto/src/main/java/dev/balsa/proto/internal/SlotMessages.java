package dev.balsa.proto.internal;

import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Encodes the messages that control slot migration. Stateless. */
public final class SlotMessages {
    private SlotMessages() {}

    /** Asks a group for its slots and requests. */
    public static List<byte[]> show() {
        return InternalCommand.SLOTS.words("SHOW");
    }

    /**
     * Requests the migration of those of the slots that the source owns.
     *
     * @param mapped the source's slots in the map, which apply until its first migration
     */
    public static List<byte[]> request(BitSet mapped, int target, BitSet slots) {
        return request(mapped, target, slots, Optional.empty());
    }

    /** Like {@link #request(BitSet, int, BitSet)}, but has no effect after a cancellation with the same ID. */
    public static List<byte[]> request(BitSet mapped, int target, BitSet slots, Optional<String> id) {
        return InternalCommand.SLOTS.words("ORDER", Slots.text(mapped), target, Slots.text(slots), word(id));
    }

    /** Cancels all requests of a source. A batch in progress completes normally. */
    public static List<byte[]> cancel() {
        return InternalCommand.SLOTS.words("CANCEL");
    }

    public static List<byte[]> cancel(int target, BitSet slots) {
        return cancel(target, slots, Optional.empty());
    }

    public static List<byte[]> cancel(int target, BitSet slots, Optional<String> id) {
        return InternalCommand.SLOTS.words("CANCEL", target, Slots.text(slots), word(id));
    }

    private static List<byte[]> word(Optional<String> id) {
        return id.stream().map(text -> text.getBytes(StandardCharsets.US_ASCII)).toList();
    }

    /**
     * Begins an attempt in the target.
     *
     * @param mapped the target's slots in the map
     */
    public static List<byte[]> take(BitSet mapped, int source, long attempt, int epoch, BitSet slots) {
        return InternalCommand.SLOT_IMPORT.words("TAKE", Slots.text(mapped), source, attempt, epoch, Slots.text(slots));
    }

    /** Delivers a piece of whole keys. The pieces of an attempt are numbered from 1. */
    public static List<byte[]> put(int source, long attempt, int piece, List<byte[]> keys) {
        return InternalCommand.SLOT_IMPORT.words("PUT", source, attempt, piece, keys);
    }

    /** Delivers a piece of commands on large values. */
    public static List<byte[]> run(int source, long attempt, int piece, List<byte[]> commands) {
        return InternalCommand.SLOT_RUN.words(source, attempt, piece, commands);
    }

    /**
     * Delivers the last piece of keys, and makes the target the owner of the batch.
     *
     * @param nextMark the source's next WATCH mark
     */
    public static List<byte[]> own(
            int source, long attempt, int piece, long nextMark, long logMillis, List<byte[]> keys) {
        return InternalCommand.SLOTS.words("OWN", source, attempt, piece, nextMark, logMillis, keys);
    }

    /** Stops the source from serving a batch. */
    public static List<byte[]> fence(long attempt, int target, BitSet slots) {
        return InternalCommand.SLOTS.words("FENCE", attempt, target, Slots.text(slots));
    }

    /** Makes the target abort an attempt, unless it already owns the batch. The reply is the outcome. */
    public static List<byte[]> refuse(int source, long attempt) {
        return InternalCommand.SLOTS.words("REFUSE", source, attempt);
    }

    /** Asks the target for the time of the last handover from a source. */
    public static List<byte[]> handoverTime(int source) {
        return InternalCommand.SLOTS.words("HANDOVER", source);
    }

    /** Tells the source that the target owns the batch. */
    public static List<byte[]> given(long attempt) {
        return InternalCommand.SLOTS.words("GIVEN", attempt);
    }

    public static List<byte[]> given(long attempt, long handoverMillis) {
        return InternalCommand.SLOTS.words("GIVEN", attempt, handoverMillis);
    }

    /** Tells the source that the attempt was aborted. */
    public static List<byte[]> kept(long attempt) {
        return InternalCommand.SLOTS.words("KEPT", attempt);
    }

    /** Makes a group without slots refuse all slots from now on. */
    public static List<byte[]> end() {
        return InternalCommand.SLOTS.words("END", "");
    }
}
