package dev.balsa.node.command.search;

import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Scripts;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.search.Catalog;
import dev.balsa.proto.search.Letters;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the searches in a transaction or a script before it runs. Such a search completes its index without a pause,
 * so the request must wait while the index is being built. Used for one request.
 */
public final class InlineSearches {
    private static final Pattern QUERY =
            Pattern.compile("(?i)ft\\.(search|aggregate|tagvals|hybrid|spellcheck|explain(cli)?)");
    /** The words before the command in BALSA AS and its variants. */
    private static final int ENVELOPE_WORDS = 4;

    private final ReplicaState state;
    private final List<String> building;

    private InlineSearches(ReplicaState state, List<String> building) {
        this.state = state;
        this.building = building;
    }

    public static boolean mustWait(ReplicaState state, Args request) {
        List<String> building = state.indexes().building();
        return !building.isEmpty() && new InlineSearches(state, building).inRequest(request);
    }

    private boolean inRequest(Args request) {
        if (Stream.of(InternalCommand.EXEC, InternalCommand.EXEC_FREE, InternalCommand.EXEC_READ)
                .noneMatch(exec -> exec.is(request))) {
            return inCommand(request);
        }
        Transaction transaction = new Transaction();
        boolean found = false;
        if (transaction.open(request, state.keyspace().databases())) {
            for (Args command = new Args(); !found && transaction.next(command); ) {
                found = inCommand(command);
            }
        }
        return found;
    }

    private boolean inCommand(Args given) {
        boolean isWrapped = given.count() > ENVELOPE_WORDS
                && Stream.of(InternalCommand.AS_USER, InternalCommand.AS_USER_READ, InternalCommand.AS_INDEX_USER_READ)
                        .anyMatch(envelope -> envelope.is(given));
        Args command = isWrapped ? RequestBytes.slice(given, ENVELOPE_WORDS, given.count()) : given;
        return command.count() > 2
                && switch (command.text(0).toLowerCase(Locale.ROOT)) {
                    case "eval", "eval_ro" -> inSource(command.copy(1));
                    case "evalsha", "evalsha_ro" -> {
                        Scripts.Script script =
                                state.scripts().find(command.text(1).toLowerCase(Locale.ROOT));
                        yield script != null && inSource(script.body());
                    }
                    case "fcall", "fcall_ro" ->
                        state.scripts().libraries().values().stream()
                                .anyMatch(code -> Letters.of(code).contains(command.text(1)) && inSource(code));
                    default -> QUERY.matcher(command.text(0)).matches() && isBuilding(command.text(1));
                };
    }

    private boolean isBuilding(String name) {
        Catalog catalog = state.indexes().catalog();
        return catalog.has(name) && building.contains(catalog.index(name).name());
    }

    /** The index that a script searches is known only when it runs. */
    private static boolean inSource(byte[] code) {
        return QUERY.matcher(Letters.of(code)).find();
    }
}
