package dev.balsa.node.replica;

import dev.balsa.node.command.call.CommandParts;
import dev.balsa.node.state.LongCommand;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's handling of writes that are too long for one entry. Their bytes are replicated in parts
 * ({@link LongCommand}), one write and one part at a time, so that other clients' entries interleave and no disk write,
 * link or heartbeat waits behind a large message.
 *
 * <p>Until the {@link FeatureGate} allows parts, a write is sent as one entry, up to the size limit of a message
 * between nodes. Owned by the group's loop.
 */
final class LongWrites {
    /** A larger command is sent in parts. */
    static final int WHOLE_MAX_BYTES = 1 << 20;

    /** The largest entry that members of an older release accept. */
    static final int OLD_MAX_BYTES = 63 << 20;

    private static final int PART_BYTES = 512 << 10;

    /** Limits the queued long writes, which include those of disconnected clients. */
    private static final long HELD_MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /** One long write. */
    static final class Write {
        final Request request;
        final Args args;
        final long id;
        private int sent;
        /** True while a version query, a part or the final command is in flight. */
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

        /** Returns the final command, which represents this write in the entry that executes it. */
        Args lastWord() {
            return CommandParts.lastWord(id);
        }
    }

    /** A part in flight. */
    final class Part implements Proposal {
        private final Write write;

        Part(Write write) {
            this.write = write;
        }

        @Override
        public void failed(RaftFailure failure) {
            group.applied.execute(() -> {
                if (write == current) {
                    // Whether or not the part is committed, its command will not run.
                    finished(write);
                    group.runner.state().longCommand().share(0, null);
                    group.refusals.one(write.request, write.args, failure);
                    resume();
                }
            });
        }

        /** Called when the part has been applied on this replica. */
        void applied() {
            resume(write);
        }
    }

    private final GroupContext group;
    private final FeatureGate features;
    private final ProposalQueue proposals;
    private final EntryWriter entry = new EntryWriter();
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();
    private @Nullable Write current;
    private long heldBytes;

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
        resume();
    }

    /** Returns whether an entry is in flight that {@link InFlightProposals} does not track. */
    boolean inFlight() {
        Write write = current;
        return write != null && write.busy && !write.running;
    }

    /** Takes the next step, if one is possible. */
    void resume() {
        proposals.signalIfIdle(); // A part may have just completed.
        RaftGroup log = proposals.mayPropose() ? group.raft : null;
        for (Write write = next(); log != null && write != null; write = next()) {
            write.busy = true;
            if (write.sent == write.bytes()) {
                write.running = true;
                proposals.addLastPart(write);
            } else if (write.sent > 0 || mayUseParts(log)) {
                send(write, log);
            } else if (!features.hasAsked()) {
                ask(write, log);
            } else {
                sendWhole(write);
            }
        }
    }

    /** Returns the write that can take its next step, or null. */
    private @Nullable Write next() {
        Write write = current;
        if (write == null) {
            write = waiting.poll();
            current = write;
        }
        return write == null || write.busy ? null : write;
    }

    private boolean mayUseParts(RaftGroup log) {
        return features.allows(Feature.LONG_COMMANDS, log)
                || group.runner.state().longCommand().everUsed();
    }

    private void ask(Write write, RaftGroup log) {
        features.whenAsked(log, () -> resume(write));
    }

    private void resume(Write write) {
        if (write == current) {
            write.busy = false;
            resume();
        }
    }

    private void sendWhole(Write write) {
        finished(write);
        if (write.bytes() > OLD_MAX_BYTES) {
            Refusals.error(
                    write.request,
                    "ERR command of " + write.bytes() + " bytes exceeds the limit of "
                            + OLD_MAX_BYTES
                            + " that applies while a member of its group runs an older release, is at cluster"
                            + " version 1 (see 'balsa cluster finalize-upgrade'), or has not responded to this leader");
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

    /** Called when the write has run or its final command has failed. Its request has been answered. */
    void ended(Write write) {
        if (write == current) {
            finished(write);
            resume();
        }
    }

    /** Called when this replica steps down. Fails all writes, except one whose final command is in flight. */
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
    }

    private void finished(Write write) {
        current = null;
        heldBytes -= write.bytes();
    }
}
