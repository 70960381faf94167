package dev.balsa.chaos.bug;

import java.io.File;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Has a process stand still at a step of a move or of a command over several groups, so that a fault can hit right
 * there. The harness lays a file named after the step; the first process that comes by renames it to its own id, and
 * waits until the file is gone.
 */
public final class Tripwire {
    /** The name of the agent that has nodes and proxies look for such files. */
    public static final String AGENT = "tripwire";
    /** The system property that says in which directory. */
    public static final String DIRECTORY = "balsa.chaos.tripwires";
    /** Before the id of the process that stands still. */
    public static final String HIT = "hit-";
    private static final String FRONTEND = "dev/balsa/proxy/twophase/CrossGroupTransaction";
    private static final String GROUP = "dev/balsa/node/command/server/TwoPhaseCommitCommands";
    private static final String MOVING = "dev/balsa/node/reshard/";

    /** Where a process can be stopped: at the beginning of a method. */
    public enum Step {
        PARTICIPANT_AT_PREPARE(GROUP, "prepare"),
        PROXY_BEFORE_COMMIT(FRONTEND, "commit"),
        COORDINATOR_AT_COMMIT(GROUP, "commit"),
        PROXY_BEFORE_RELEASE(FRONTEND, "onCommitted"),
        PARTICIPANT_AT_RELEASE(GROUP, "release"),
        BEFORE_TAKE(MOVING + "MigrationAttempt", "begin"),
        BEFORE_PUT(MOVING + "MigrationAttempt", "copy"),
        BEFORE_CHANGES(MOVING + "MigrationAttempt", "catchUp"),
        BEFORE_FENCE(MOVING + "MigrationAttempt", "fence"),
        BEFORE_OWN(MOVING + "MigrationAttempt", "transferOwnership"),
        BEFORE_GIVEN(MOVING + "SlotMigration", "end"),
        BEFORE_MAP("dev/balsa/node/controller/MetadataStore", "compareAndSetMap");

        /** Those of a command over several groups. */
        public static final List<Step> OF_TRANSACTIONS = List.copyOf(EnumSet.range(PARTICIPANT_AT_PREPARE, PARTICIPANT_AT_RELEASE));
        /** Those of slots that move. */
        public static final List<Step> OF_MOVES = List.copyOf(EnumSet.range(BEFORE_TAKE, BEFORE_MAP));

        final String type;
        final String method;

        Step(String type, String method) {
            this.type = type;
            this.method = method;
        }
    }

    private Tripwire() {}

    /** Called by the changed classes. */
    public static void pass(String step) {
        File laid = new File(System.getProperty(DIRECTORY), step);
        File hit = new File(laid.getParentFile(), HIT + ProcessHandle.current().pid());
        boolean first = laid.exists() && laid.renameTo(hit);
        while (first && hit.exists()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
