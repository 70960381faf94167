package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * What a process has received from one node, across connections and restarts of the node. It decides whether messages
 * may have been lost; {@link Peer} describes the lease on which that decision rests. Owned by the link's loop, except
 * for {@link #mayLag}.
 */
public final class NodeStream {
    private final String address;
    private final Inbox inbox;
    private final LongSupplier nanos;
    private Broker.Run last = Broker.Run.NONE;
    private long position = PeerProtocol.NOW;
    private long acknowledged;
    /** Until this time, the node answers no PUBLISH whose message has not arrived here, except in a burst. */
    private volatile long leaseEndNanos;

    private volatile boolean burst;
    private boolean burstAcknowledged;
    /** True if the node does not know of a subscription, and therefore does not wait for its messages to arrive. */
    private volatile boolean uninformed;
    /** True if the last known run has ended, and none of its messages is unaccounted for. */
    private boolean ended;
    /** True if the subscribers were told of a gap while the node was unreachable. Later ones may have one too. */
    private boolean abandoned;

    public NodeStream(String address, Inbox inbox, LongSupplier nanos) {
        this.address = address;
        this.inbox = inbox;
        this.nanos = nanos;
        leaseEndNanos = nanos.getAsLong() + PeerProtocol.LEASE_NANOS;
        inbox.add(this);
    }

    /** Asks for all messages of a node that has joined, because subscribers have been waiting for them. */
    public void fromStart() {
        position = 0;
        inbox.unlinked();
    }

    /** The node's last known run. */
    public Broker.Run run() {
        return last;
    }

    /** Returns whether the node has been linked, and has neither exited nor been given up since. */
    public boolean isRunning() {
        return last.id() != 0 && !ended && !abandoned;
    }

    /** Returns whether the node may have answered a PUBLISH whose message has not arrived here. */
    boolean mayLag() {
        return burst || uninformed || nanos.getAsLong() - leaseEndNanos > 0;
    }

    // -- messages to the node ---------------------------------------------------------------------------------------

    public void writeOpen(RespWriter out, long process) {
        writePositions(out, Verb.OPEN, process, last.id(), position);
    }

    public void writeSync(RespWriter out) {
        writePositions(out, Verb.SYNC, acknowledged);
    }

    private void writePositions(RespWriter out, Verb verb, long... numbers) {
        Map<Integer, Long> groups = inbox.positions();
        verb.begin(out, numbers.length + 2L * groups.size());
        Arrays.stream(numbers).forEach(out::bulk);
        groups.forEach((group, index) -> {
            out.bulk(group);
            out.bulk(index);
        });
    }

    /** Writes an acknowledgement if the node may be waiting for one. */
    public void writeAck(RespWriter out) {
        if (position > acknowledged && !burstAcknowledged) {
            acknowledged = position;
            burstAcknowledged = burst;
            Verb.ACK.begin(out, 1).bulk(position);
        }
    }

    // -- messages from the node -------------------------------------------------------------------------------------

    /** Handles one of the events that concern the streams. */
    public void receive(Event event, Args args) {
        switch (event) {
            case OPENED ->
                opened(
                        new Broker.Run(args.number(1), args.number(2), (int) args.number(3), (int) args.number(4)),
                        args.number(5) != 0);
            case PUBLISHED -> {
                advance(args.number(1), args.number(2) != 0);
                if (abandoned) {
                    inbox.gap(address + " has published messages while it was unreachable");
                } else {
                    inbox.published(this, args.number(3), args.number(4), PeerProtocol.publications(args, 5));
                }
            }
            case SYNCED -> {
                abandoned = false;
                uninformed = false;
                boolean current = acknowledged == position;
                advance(args.number(1), args.number(2) != 0);
                acknowledged = current && !burst ? position : acknowledged;
                for (int at = 3; at + 2 < args.count(); at += 3) {
                    applied(args, at, List.of());
                }
            }
            case LEADS -> inbox.leads(this, (int) args.number(1), args.number(2));
            case APPLIED -> applied(args, 1, PeerProtocol.publications(args, 4));
            case STOPPED -> {
                ended = true;
                burst = false;
                renew(nanos.getAsLong());
            }
            case RELAYED, QUERY, ANSWERS -> throw new IllegalArgumentException(event + " concerns no stream");
        }
    }

    private void applied(Args args, int at, List<Publication> messages) {
        inbox.applied(this, (int) args.number(at), args.number(at + 1), messages, args.number(at + 2) != 0);
    }

    private void advance(long to, boolean inBurst) {
        position = to;
        burstAcknowledged &= inBurst;
        burst = inBurst;
    }

    private void opened(Broker.Run run, boolean complete) {
        boolean restarted = run.id() != last.id();
        if (restarted && last.id() != 0 && run.previous() != last.id()) {
            inbox.gap(address + " has restarted more than once, or without its data");
            // A restored cluster has new logs.
            inbox.retainGroups(_ -> run.previous() != 0);
        } else if (restarted && mayHaveLost()) {
            inbox.gap(address + " has restarted before it confirmed its last messages");
        } else if (!complete) {
            inbox.gap(address + " no longer retains the messages that it published while it was unreachable");
        }
        if (restarted) {
            position = Math.min(position, 0);
            acknowledged = 0;
            abandoned = false;
        }
        last = run;
        ended = false;
        burstAcknowledged = false;
    }

    /** Returns whether the end of the node's run would take answered messages with it. */
    private boolean mayHaveLost() {
        return !ended && (abandoned || last.id() != 0 && mayLag());
    }

    /** Called when the node has answered a request that was sent at this time or later. */
    public void renew(long sentNanos) {
        if (sentNanos + PeerProtocol.LEASE_NANOS - leaseEndNanos > 0) {
            leaseEndNanos = sentNanos + PeerProtocol.LEASE_NANOS;
        }
    }

    // -- failures ---------------------------------------------------------------------------------------------------

    /** Called when the link, or an attempt to open it, has ended. */
    public void disconnected() {
        inbox.unlinked();
    }

    /** Called when the node's host has refused a connection that was started at this time: the process has exited. */
    public void refused(long startedNanos) {
        if (mayHaveLost()) {
            inbox.gap(address + " has exited before it confirmed its last messages");
        }
        position = Math.max(position, 0);
        ended = true;
        abandoned = false;
        burst = false;
        uninformed = false;
        renew(startedNanos);
    }

    /** Called when a subscription takes effect that the node has not confirmed. */
    public void uninformed() {
        inbox.unlinked();
        if (!ended) {
            uninformed = true;
        }
    }

    /** Called when an attempt to link has failed for another reason. */
    public void unreachable() {
        position = Math.max(position, 0);
        if (!ended && !abandoned && nanos.getAsLong() - leaseEndNanos > 0) {
            abandoned = true;
            inbox.gap(address + " is unreachable");
        }
    }

    /** Called when the node is no longer a member. */
    public void close() {
        inbox.remove(this);
        if (mayHaveLost()) {
            inbox.gap(address + " has left the cluster before it confirmed its last messages");
        }
    }

    @Override
    public String toString() {
        return address;
    }
}
