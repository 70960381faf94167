package dev.balsa.node.replica;

import dev.balsa.node.command.call.CommandParts;
import dev.balsa.node.state.LongCommand;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes that are too long for one entry, on the leader: their bytes go through the log in parts ({@link
 * LongCommand}), one after the other and one at a time, so that the entries of everybody else pass between them and
 * neither disks, links nor heartbeats ever wait for something large.
 *
 * <p>Members of an older version do not know parts, and stop when they meet one. So all are asked first, and as long
 * as one cannot read them, or was never heard, a write goes as one entry, up to what a message between nodes may
 * hold. Owned by the group's loop.
 */
final class LongWrites {
    /** A command beyond this goes in parts. */
    static final int WHOLE_MAX_BYTES = 1 << 20;

    /** What older members can be sent as one entry. */
    static final int OLD_MAX_BYTES = 63 << 20;

    private static final int PART_BYTES = 512 << 10;

    /** Those whose clients are gone wait here, too. */
    private static final long HELD_MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One of them. */
    static final class Write {
        final Request request;
        final Args args;
        final long id;
        private int sent;
        /** Whether a question, a part or the last word is on its way. */
        private boolean busy;
        private boolean running;

        private Write(Request request, Args args, long id) {
            this.request = request;
            this.args = args;
            this.id = id;
        }

        int bytes() {
            return args.end() - args.start();
        }

        /** What stands for it in the entry where it runs. */
        Args lastWord() {
            return CommandParts.lastWord(id);
        }
    }

    /** A part on its way. */
    final class Part implements Proposal {
        private final Write write;

        Part(Write write) {
            this.write = write;
        }

        @Override
        public void failed(RaftFailure failure) {
            group.applied.execute(() -> {
                if (write == current) {
                    // Whatever became of the part, its command does not run.
                    finished(write);
                    group.runner.state().longCommand().share(0, null);
                    group.refusals.one(write.request, write.args, failure);
                    goOn();
                }
            });
        }

        /** It has been applied here. */
        void applied() {
            if (write == current) {
                write.busy = false;
                goOn();
            }
        }
    }

    private final GroupContext group;
    private final FeatureGate features;
    private final ProposalQueue proposals;
    private final EntryWriter entry = new EntryWriter();
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();
    private @Nullable Write current;
    private long heldBytes;
    private boolean understood;
    private long askedNanos = System.nanoTime() - BELIEVED_NANOS;

    LongWrites(GroupContext group, FeatureGate features, ProposalQueue proposals) {
        this.group = group;
        this.features = features;
        this.proposals = proposals;
    }

    void add(Request request, Args args) {
        int bytes = args.end() - args.start();
        if (heldBytes > 0 && heldBytes + bytes > HELD_MAX_BYTES) {
            request.notExecuted(new Request.Refusal.Busy("too many long writes are waiting for the log"), args);
            return;
        }
        heldBytes += bytes;
        waiting.add(new Write(request, args.keep(), group.seeds.next() >>> 1 | 1));
        goOn();
    }

    /** Whether an entry is on its way that {@link InFlightProposals} does not know of. */
    boolean inFlight() {
        Write write = current;
        return write != null && write.busy && !write.running;
    }

    /** Goes on if that is possible now. */
    void goOn() {
        proposals.signalIfIdle(); // A part may have ended just now.
        RaftGroup log = proposals.mayPropose() ? group.raft : null;
        for (Write write = next(); log != null && write != null; write = next()) {
            write.busy = true;
            if (write.sent == write.bytes()) {
                write.running = true;
                proposals.addLastPart(write);
            } else if (write.sent > 0 || features.isSoleMember(log)) {
                send(write, log);
            } else if (System.nanoTime() - askedNanos > BELIEVED_NANOS) {
                ask(write, log);
            } else {
                begin(write, log);
            }
        }
    }

    /** The one that is to go on now, if any is. */
    private @Nullable Write next() {
        Write write = current;
        if (write == null) {
            write = waiting.poll();
            current = write;
        }
        return write == null || write.busy ? null : write;
    }

    private void ask(Write write, RaftGroup log) {
        var _ = log.memberFormats().whenComplete((formats, failure) -> group.applied.execute(() -> {
            understood = failure == null && isUnderstood(formats);
            askedNanos = System.nanoTime();
            if (write == current) {
                write.busy = false;
                goOn();
            }
        }));
    }

    private boolean isUnderstood(MemberFormats formats) {
        // Who does not answer has read parts before, if there ever were any.
        return formats.lowest() >= Feature.LONG_COMMANDS.format()
                && (formats.complete() || group.runner.state().longCommand().everUsed());
    }

    private void begin(Write write, RaftGroup log) {
        if (understood) {
            send(write, log);
            return;
        }
        finished(write);
        if (write.bytes() > OLD_MAX_BYTES) {
            Refusals.error(write.request, "ERR command of " + write.bytes() + " bytes: while a member of its group runs"
                    + " an older version of Balsa, is at level 1 (balsa cluster level), or has not been heard since"
                    + " this node leads, " + OLD_MAX_BYTES + " are possible");
        } else {
            proposals.add(write.request, write.args);
        }
    }

    private void send(Write write, RaftGroup log) {
        if (write.sent == 0) {
            var bytes = new LongCommand.Bytes(write.args.array(), write.args.start(), write.bytes());
            group.runner.state().longCommand().share(write.id, bytes);
        }
        int length = Math.min(PART_BYTES, write.bytes() - write.sent);
        byte[][] words = InternalCommand.PART.array(write.id, write.bytes(), write.sent);
        entry.reset();
        entry.parts();
        entry.append(words, write.args.array(), write.args.start() + write.sent, length);
        write.sent += length;
        log.propose(entry.finish(group.clock.nowMillis(), group.seeds.next()), new Part(write));
    }

    /** It has run, or its last word has failed: its request has been told. */
    void ended(Write write) {
        if (write == current) {
            finished(write);
            goOn();
        }
    }

    /** This replica leads no longer: none of these has run, but for one whose last word is on its way. */
    void stop(RaftFailure why) {
        Write write = current;
        current = null;
        group.runner.state().longCommand().share(0, null);
        if (write != null && !write.running) {
            group.refusals.one(write.request, write.args, why);
        }
        while (!waiting.isEmpty()) {
            Write next = waiting.remove();
            group.refusals.one(next.request, next.args, why);
        }
        heldBytes = 0;
        askedNanos = System.nanoTime() - BELIEVED_NANOS;
    }

    private void finished(Write write) {
        current = null;
        heldBytes -= write.bytes();
    }
}
