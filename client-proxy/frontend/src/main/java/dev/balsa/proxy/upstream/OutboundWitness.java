package dev.balsa.proxy.upstream;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.ReadQuorum.Witness;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Precedes the reads on a link with {@code BALSA WITNESS group member term}. A statement holds for all later reads
 * until it is replaced, or revoked with term 0. The leader may assign a key to another group than this node does, so
 * every statement in force is checked again for every read. A node that rejects the statements confirms the reads
 * itself. Owned by the link's event loop.
 */
final class OutboundWitness {
    private static final CommandSpec SPEC = new CommandSpec(
            "witness", -1, CommandFlag.READONLY.bit(), 0, 0, 0, List.of(), List.of(), List.of(), CommandSpec.Doc.NONE);

    private final LeaderSource leaders;
    private final EventLoop loop;
    private final BiConsumer<Request, Args> link;
    private final List<Statement> inForce = new ArrayList<>();
    private boolean announced;

    private record Statement(int group, long term) {}

    /** @param link appends a request to the link, and never refuses it */
    OutboundWitness(LeaderSource leaders, EventLoop loop, BiConsumer<Request, Args> link) {
        this.leaders = leaders;
        this.loop = loop;
        this.link = link;
    }

    /** Called after a read of the group has arrived, and before it is appended to the link. */
    void precede(int group) {
        boolean stated = false;
        for (int i = inForce.size() - 1; i >= 0; i--) {
            Statement statement = inForce.get(i);
            if (leaders.witness(statement.group).term() == statement.term) {
                stated |= statement.group == group;
            } else {
                inForce.remove(i);
                send(statement.group, Witness.NONE);
            }
        }
        Witness now = stated ? Witness.NONE : leaders.witness(group);
        if (now.term() != 0) {
            if (!announced) {
                announced = true;
                send(Witness.ALL_GROUPS, Witness.NONE);
            }
            inForce.add(new Statement(group, now.term()));
            send(group, now);
        }
    }

    private void send(Object group, Witness witness) {
        link.accept(
                new InternalRequest(SPEC, loop, _ -> {}),
                InternalCommand.WITNESS.args(group, witness.member(), witness.term()));
    }

    /** Returns whether the request is such a statement, which has a meaning only on its own connection. */
    static boolean isOne(Request request) {
        return request.spec().name().equals(SPEC.name());
    }

    /** Called when the connection is lost. */
    void reset() {
        inForce.clear();
        announced = false;
    }
}
