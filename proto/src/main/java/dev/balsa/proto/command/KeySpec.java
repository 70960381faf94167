package dev.balsa.proto.command;

import org.jspecify.annotations.Nullable;

/**
 * A key specification with the two steps of Redis 7: where the keys begin, and how they are found from there.
 *
 * @param flags the key flags, separated by spaces, e.g. {@code RW ACCESS UPDATE}; COMMAND INFO shows all except the
 *     two-letter flags in lower case
 * @param keyword the keys begin after this word, which is searched from {@code begin} on (negative: backwards from the
 *     end); null if they begin at argument {@code begin}
 * @param begin index of the argument at which the keys, or the search, begin
 * @param find how the keys are found from that position
 * @param notes documentation; usually empty
 */
public record KeySpec(String flags, @Nullable String keyword, int begin, Find find, String notes) {
    /** Creates a specification without notes. */
    public KeySpec(String flags, @Nullable String keyword, int begin, Find find) {
        this(flags, keyword, begin, find, "");
    }

    /** The method of finding the keys from the start position. */
    public sealed interface Find {}

    /**
     * Keys at every {@code step}-th argument.
     *
     * @param last relative to the first key, inclusive; negative counts from the last argument (-1 = the last)
     * @param limit with last = -1: 0 or 1 no limit, 2 half of the remaining arguments, and so on
     */
    public record Range(int last, int step, int limit) implements Find {}

    /** A key count at {@code countAt} and keys from {@code firstAt} on, both relative to the start position. */
    public record Count(int countAt, int firstAt, int step) implements Find {}

    /** Keys that cannot be derived from argument positions, e.g. those formed by SORT's BY and GET. */
    public record Unknown() implements Find {}

    /** Keys at {@code first} to {@code last} (negative: from the end), every {@code step}-th. */
    public static KeySpec range(String flags, int first, int last, int step) {
        return new KeySpec(flags, null, first, new Range(last >= 0 ? last - first : last, step, 0));
    }
}
