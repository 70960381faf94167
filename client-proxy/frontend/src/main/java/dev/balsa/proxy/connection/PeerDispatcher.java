package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.frontend.Session;

/**
 * Dispatches the internal commands with which another frontend says more about its requests than a client can: their
 * group, their origin, and the confirmation of reads. Owned by the connection's event loop.
 */
final class PeerDispatcher {
    private final Session session;
    private final RequestDispatcher dispatcher;
    private final GroupDispatcher groups;
    private final RequestFactory requests;
    private final InboundLink link;

    PeerDispatcher(
            Session session,
            RequestDispatcher dispatcher,
            GroupDispatcher groups,
            RequestFactory requests,
            InboundLink link) {
        this.session = session;
        this.dispatcher = dispatcher;
        this.groups = groups;
        this.requests = requests;
        this.link = link;
    }

    /** Returns whether an administrative command is one of those. */
    boolean handles(CommandEntry entry, Args args) {
        return session.mode() == Mode.CLUSTER && (GroupEnvelope.isOne(args) || GroupEnvelope.hasOrigin(args))
                || InternalCommand.WITNESS.is(entry.name());
    }

    /** Returns false if the request must wait. AccessCheck lets only frontends and unrestricted users get here. */
    boolean dispatch(CommandEntry entry, Args args) {
        if (InternalCommand.WITNESS.is(entry.name())) {
            witness(entry, args);
            return true;
        }
        return GroupEnvelope.isOne(args) ? toGroup(args) : withOrigin(args);
    }

    private void witness(CommandEntry entry, Args args) {
        if (session.isFrontend() && session.mode() == Mode.CLUSTER) {
            link.recordWitness(args);
            dispatcher.answer(entry, RespWriter::ok);
        } else {
            requests.answerError(entry, "ERR only a node of the cluster may send BALSA WITNESS");
        }
    }

    private boolean withOrigin(Args envelope) {
        Args args = GroupEnvelope.inner(envelope);
        CommandEntry entry = dispatcher.findOrReject(args, null);
        requests.origin(GroupEnvelope.origin(envelope));
        try {
            return entry == null || dispatcher.serve(entry, args);
        } finally {
            requests.origin(0);
        }
    }

    private boolean toGroup(Args envelope) {
        Args args = GroupEnvelope.inner(envelope);
        int group = GroupEnvelope.group(envelope);
        CommandEntry entry = dispatcher.findOrReject(args, group < 0 ? "ERR invalid group id" : null);
        if (entry == null) {
            return true;
        }
        if (entry.kind() == CommandEntry.Kind.PUBSUB) {
            return !dispatcher.pause().holds(entry, args)
                    && dispatcher.subscriptions().execute(entry, args);
        }
        boolean assumesOneGroup = session.isFrontend() && GroupEnvelope.assumesOneGroup(envelope);
        return groups.toGroup(entry, args, group, SlotMap.NONE, link.sinkFor(entry, args, group), assumesOneGroup);
    }
}
