package dev.balsa.chaos.bug;

import java.io.File;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Pauses a process at a given step of a slot migration or cross-group transaction, so that a fault can be injected
 * exactly there. The harness creates a file named after the step. The first process to reach the step renames the file
 * to its own process id and waits until the file is deleted.
 */
public final class Tripwire {
    /** The name of the agent that makes nodes and proxies check for tripwire files. */
    public static final String AGENT = "tripwire";
    /** The system property that names the directory of the tripwire files. */
    public static final String DIRECTORY = "balsa.chaos.tripwires";
    /** The file name prefix before the id of the paused process. */
    public static final String HIT = "hit-";

    private static final String FRONTEND = "dev/balsa/proxy/twophase/CrossGroupTransaction";
    private static final String GROUP = "dev/balsa/node/command/server/TwoPhaseCommitCommands";
    private static final String MOVING = "dev/balsa/node/reshard/";

    /** The points at which a process can be paused. Each is the start of a method. */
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

        /** The steps of a cross-group transaction. */
        public static final List<Step> OF_TRANSACTIONS =
                List.copyOf(EnumSet.range(PARTICIPANT_AT_PREPARE, PARTICIPANT_AT_RELEASE));
        /** The steps of a slot migration. */
        public static final List<Step> OF_MOVES = List.copyOf(EnumSet.range(BEFORE_TAKE, BEFORE_MAP));

        final String type;
        final String method;

        Step(String type, String method) {
            this.type = type;
            this.method = method;
        }
    }

    private Tripwire() {}

    /** Called by the instrumented classes. */
    public static void pass(String step) {
        File laid = new File(System.getProperty(DIRECTORY), step);
        File hit = new File(laid.getParentFile(), HIT + ProcessHandle.current().pid());
        boolean first = laid.exists() && laid.renameTo(hit);
        while (first && hit.exists()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
