package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.search.InlineSearches;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.backend.SlotMap;
import java.util.function.BiConsumer;

/** Runs the admission checks, in order, before a request is queued. Owned by the group's event loop. */
final class Admission {
    private final GroupContext group;
    private final FeatureGate features;
    private final WaitingClients blocked;
    private final Eviction eviction;
    private final DatabaseAdmission databases;
    private final ProposalQueue proposals;
    private final ReadPath reads;
    private final Housekeeping housekeeping;
    private final SlotLockQueue locks;
    private final Args runArgs = new Args();
    private final BiConsumer<Request, Args> readmit = this::admit;
    private final NestedRequests nested = new NestedRequests(readmit);

    Admission(
            GroupContext group,
            FeatureGate features,
            WaitingClients blocked,
            Eviction eviction,
            ProposalQueue proposals,
            Housekeeping housekeeping) {
        this.group = group;
        this.features = features;
        this.blocked = blocked;
        this.eviction = eviction;
        this.proposals = proposals;
        this.housekeeping = housekeeping;
        databases = new DatabaseAdmission(group, eviction, features);
        reads = new ReadPath(group, proposals, eviction, housekeeping);
        locks = new SlotLockQueue(group, readmit);
    }

    SlotLockQueue locks() {
        return locks;
    }

    NestedRequests nested() {
        return nested;
    }

    void accept(Request request, Args args) {
        if (group.scripts.tryDeferBehindOthers(request, args, readmit)) {
            return;
        }
        if (nested.mustWait() && !group.scripts.isRunning()) {
            nested.add(request, args);
        } else {
            admit(request, args);
        }
    }

    /** Returns whether nothing would defer a command of the run, or refuse one that must keep its order with writes. */
    boolean admits(Run run) {
        boolean isServed = group.leads() || !run.isOrdered() && run.request(0).followerMayServe();
        return isServed
                && group.isOpen()
                && group.scripts.isIdle()
                && !nested.mustWait()
                && locks.isIdle()
                && features.allowsRuns(group.raft)
                && (!run.isOrdered() || admitsWrites(run));
    }

    private boolean admitsWrites(Run run) {
        boolean needsMemory = false;
        for (int i = 0; i < run.size(); i++) {
            needsMemory |= run.request(i).spec().has(CommandFlag.DENYOOM);
        }
        return run.bytes().length <= Math.min(group.config.commandMaxBytes(), LongWrites.WHOLE_MAX_BYTES)
                && proposals.hasCapacity(run.bytes().length)
                && ownsSlots(run)
                && !group.environment.lacksReplicas(group.name)
                && databases.admits(run)
                && (!needsMemory || !group.isShortOfMemory() && eviction.tryEvict());
    }

    private boolean ownsSlots(Run run) {
        ReplicaState state = group.runner.state();
        for (int i = 0; i < run.size() && state.slots().version() != 0; i++) {
            Request request = run.request(i);
            boolean isHeld = request.onlySlot() == SlotMap.NONE
                    ? CommandSlots.missing(Commands.TABLE, request.args(runArgs), state.slots()) == CommandSlots.HERE
                    : state.slots().holds(request.onlySlot());
            if (!isHeld) {
                return false;
            }
        }
        return true;
    }

    /** Queues a run that {@link #admits} has just allowed. */
    void accept(Run run) {
        housekeeping.changed();
        if (!run.isOrdered()) {
            reads.accept(run, runArgs);
            return;
        }
        if (run.writes() == run.size() && proposals.tryAdd(run)) {
            return;
        }
        for (int i = 0; i < run.size(); i++) {
            Request request = run.request(i);
            if (request.spec().isWrite()) {
                proposals.add(request, request.args(runArgs));
            } else {
                proposals.addRead(request, request.args(runArgs));
            }
        }
    }

    private void admit(Request request, Args args) {
        // A follower's view of the locks may be stale, so a request for the leader does not wait here.
        boolean served = group.leads() || request.followerMayServe();
        if (group.scripts.tryIntercept(request, args, readmit) || served && locks.tryIntercept(request, args)) {
            return;
        }
        housekeeping.changed();
        String refusal = request.spec().has(CommandFlag.BLOCKING)
                ? blocked.refusal(group.config.blockedClientsMax())
                : features.refusal(request.spec(), args, group.raft);
        if (!group.isOpen()) {
            request.notExecuted(new Request.Refusal.NotLeader(""), args);
        } else if (!refusal.isEmpty()) {
            Refusals.error(request, refusal);
        } else if (served
                && ScriptReach.mayTakeLong(request.spec())
                && InlineSearches.mustWait(group.runner.state(), args)) {
            request.notExecuted(new Request.Refusal.Busy("an index is being built: FT.INFO shows the progress"), args);
        } else if (request.spec().isWrite() && !group.runner.onlyReads(request.spec(), args)) {
            acceptWrite(request, args);
        } else {
            reads.accept(request, args);
        }
    }

    /** A value can outgrow the limit. Refusing its delivery would stall a migration, or leave a slot locked. */
    private boolean isTooLong(Request request, int bytes) {
        return bytes > group.config.commandMaxBytes()
                && !InternalCommand.deliversValues(request.spec().name());
    }

    /** The cluster's own writes must continue: they release locks, add replicas and change the settings. */
    private static boolean isForClient(CommandSpec spec) {
        return EntryApplier.changesData(spec)
                || switch (InternalCommand.named(spec.name())) {
                    case TXN_PREPARE, BRANCH_PREPARE, BRANCH_PREPARE_FREE -> true;
                    case null, default -> CommitRequest.isOne(spec.name());
                };
    }

    private void acceptWrite(Request request, Args args) {
        int bytes = args.end() - args.start();
        if (!group.leads()) {
            group.refuseNotLeader(request, args);
        } else if (isTooLong(request, bytes)) {
            Refusals.tooLong(request, bytes, group.config.commandMaxBytes());
        } else if (Refusals.rejectIfNotOwned(request, args, group.runner.state())
                || databases.tryRefuse(request, args)) {
            return;
        } else if (group.environment.lacksReplicas(group.name) && isForClient(request.spec())) {
            Refusals.error(request, "NOREPLICAS Not enough good replicas to write.");
        } else if (request.spec().has(CommandFlag.DENYOOM) && !eviction.tryEvict()) {
            group.runner.refusedWrites.add(request.database(), 1);
            Refusals.error(request, eviction.outOfMemory());
        } else if (group.isShortOfMemory()
                && (request.spec().has(CommandFlag.DENYOOM) || EntryApplier.isScriptWrite(request.spec()))) {
            request.restartTimeout(); // A snapshot takes longer than the other causes of a retry.
            request.notExecuted(new Request.Refusal.Busy("memory is full until a snapshot has been written"), args);
        } else if (!proposals.hasCapacity(bytes)) {
            request.notExecuted(new Request.Refusal.Busy("too many writes are waiting for the log"), args);
        } else if (bytes > LongWrites.WHOLE_MAX_BYTES) {
            proposals.addLong(request, restrict(request, args));
        } else {
            proposals.add(request, restrict(request, args));
        }
    }

    /** Returns the arguments to log. If memory is full, a script is wrapped so that it cannot run DENYOOM commands. */
    private Args restrict(Request request, Args args) {
        return EntryApplier.isScriptWrite(request.spec()) && !eviction.tryEvict()
                ? FullMemory.wrap(args)
                : databases.restrict(request, args);
    }
}
