package dev.balsa.proxy.upstream;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import java.util.List;

/**
 * Precedes the reads on a link with {@code BALSA WITNESS group member term} whenever the term of the local follower has
 * changed. The statement holds for all later reads of the group, so it costs nothing per read. A node of an earlier
 * release rejects it, and confirms the reads itself. Owned by the link's event loop.
 */
final class OutboundWitness {
    private static final CommandSpec SPEC = new CommandSpec("witness", -1, CommandFlag.READONLY.bit(), 0, 0, 0,
            List.of(), List.of(), List.of(), CommandSpec.Doc.NONE);

    private final IntObjectHashMap<ReadQuorum.Witness> sent = new IntObjectHashMap<>();

    /** Called when the link has admitted a read, and so admits the statement too. */
    void precede(int group, ReadQuorum.Witness now, NodeLink link, EventLoop loop) {
        ReadQuorum.Witness before = sent.get(group);
        if (now.term() != (before == null ? 0 : before.term())) {
            sent.put(group, now);
            link.submit(new InternalRequest(SPEC, loop, _ -> {}),
                    InternalCommand.WITNESS.args(group, now.member(), now.term()), -1, false);
        }
    }

    /** Returns whether the request is such a statement, which has a meaning only on its own connection. */
    static boolean isOne(Request request) {
        return request.spec().name().equals(SPEC.name());
    }

    /** Called when the connection is lost. */
    void reset() {
        sent.clear();
    }
}
