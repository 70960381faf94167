package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.call.WrittenDatabases;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.util.BitSet;

/** Checks writes against {@code database-memory} before the leader logs them. Owned by the group's loop. */
final class DatabaseAdmission implements WrittenDatabases.Sink {
    private final GroupContext group;
    private final Eviction eviction;
    private final FeatureGate features;
    private final Args runArgs = new Args();

    // The first objection to the request that is being checked.
    private String refusal = "";
    private int refused;

    DatabaseAdmission(GroupContext group, Eviction eviction, FeatureGate features) {
        this.group = group;
        this.eviction = eviction;
        this.features = features;
    }

    private boolean isOff() {
        return eviction.settings().databases().isEmpty();
    }

    /** Returns whether no command of the run would be refused. */
    boolean admits(Run run) {
        refusal = "";
        for (int i = 0; i < run.size() && !isOff() && refusal.isEmpty(); i++) {
            Request request = run.request(i);
            WrittenDatabases.find(Commands.TABLE, request.args(runArgs), request.database(), this);
        }
        return refusal.isEmpty();
    }

    /** Answers a write with an error if a database does not allow it. A script is left to {@link #restrict}. */
    boolean tryRefuse(Request request, Args args) {
        if (isOff() || EntryApplier.isScriptWrite(request.spec())) {
            return false;
        }
        refusal = "";
        WrittenDatabases.find(Commands.TABLE, args, request.database(), this);
        if (refusal.isEmpty()) {
            return false;
        }
        group.runner.refusedWrites.add(refused, 1);
        Refusals.error(request, refusal);
        return true;
    }

    @Override
    public void grows(int database) {
        if (refusal.isEmpty() && !eviction.tryEvict(database)) {
            refused = database;
            refusal = FullMemory.error(database);
        }
    }

    @Override
    public void swaps(int first, int second) {
        EvictionSettings settings = eviction.settings();
        if (refusal.isEmpty() && settings.policy(first) != settings.policy(second)) {
            refused = first;
            refusal = "ERR databases " + first + " and " + second
                    + " have different eviction policies; change 'database-memory' before swapping them";
        }
    }

    /** Returns the arguments to log. A script is wrapped so that it cannot add data to the databases that are full. */
    Args restrict(Request request, Args args) {
        if (isOff() || !EntryApplier.isScriptWrite(request.spec()) || group.raft == null) {
            return args;
        }
        BitSet full = new BitSet();
        eviction.settings().databases().keySet().forEach(database -> full.set(database, !eviction.tryEvict(database)));
        if (full.isEmpty()) {
            return args;
        } else if (features.allows(Feature.TENANT_LIMITS, group.raft)) {
            return FullMemory.wrap(full, args);
        }
        return full.get(request.database()) ? FullMemory.wrap(args) : args;
    }
}
