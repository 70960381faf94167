package dev.balsa.proxy.twophase;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies the scripts that a command calls by SHA-1 to a new coordinator group, unless it has them. A script that the
 * source group lacks is skipped, and the client gets NOSCRIPT. Used once, on an event loop.
 */
final class ScriptCopies {

    private final GroupClient client;
    private final Iterator<String> digests;
    private final int source;
    private final int target;
    private final Runnable then;
    private final Consumer<String> failed;

    ScriptCopies(
            GroupClient client,
            CrossGroupCommand command,
            int source,
            int target,
            Runnable then,
            Consumer<String> failed) {
        this.client = client;
        this.digests = command.steps().stream()
                .map(step -> ScriptRequests.withoutUser(step.args()))
                .filter(args -> args.is(0, "EVALSHA") || args.is(0, "EVALSHA_RO"))
                .map(args -> args.text(1))
                .distinct()
                .iterator();
        this.source = source;
        this.target = target;
        this.then = then;
        this.failed = failed;
    }

    /** Copies the remaining scripts. */
    void next() {
        if (!digests.hasNext()) {
            then.run();
            return;
        }
        String sha = digests.next();
        ask(target, InternalCommand.GET_SCRIPT.words(sha), status -> {
            if (status[0] == ':' && (ReplyBytes.number(status, 0) & ScriptRequests.REPLICATED) == 0) {
                copy(sha);
            } else {
                next();
            }
        });
    }

    private void copy(String sha) {
        ask(
                source,
                RequestBytes.words("SCRIPT", "SHOW", sha),
                text -> ask(target, InternalCommand.PUT_SCRIPT.words(ReplyBytes.bulk(text, 0)), _ -> next()));
    }

    private void ask(int group, List<byte[]> words, Consumer<byte[]> replied) {
        client.ask(group, words, reply -> {
            if (reply[0] != '-') {
                replied.accept(reply);
            } else if (ReplyBytes.errorLine(reply).startsWith("NOSCRIPT")) {
                next();
            } else {
                failed.accept(ReplyBytes.errorLine(reply));
            }
        });
    }
}
