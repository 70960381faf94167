package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The FT commands that every group answers with {@link Partial.Counts}, apart from FT.INFO. */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum Report {
    TAGVALS(IndexInfo::replyTags),
    SPELLCHECK((parts, out) -> Spelling.reply(Partial.Counts.sum(parts), out)),
    EXPLAIN((parts, out) ->
            out.bulk(Letters.bytes(String.join("\n", parts.getFirst().words()) + "\n"))),
    EXPLAINCLI((parts, out) -> IndexInfo.write(parts.getFirst().words(), out));

    private final BiConsumer<List<Partial.Counts>, RespWriter> reply;

    Report(BiConsumer<List<Partial.Counts>, RespWriter> reply) {
        this.reply = reply;
    }

    /** Returns null for another command. */
    public static @Nullable Report of(String command) {
        return Arrays.stream(values())
                .filter(report -> command.equalsIgnoreCase("FT." + report))
                .findAny()
                .orElse(null);
    }

    public void reply(List<Partial.Counts> parts, RespWriter out) {
        reply.accept(parts, out);
    }
}
