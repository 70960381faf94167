package dev.balsa.proto.log;

/**
 * An addition to the log that older releases cannot apply. Each member reports the highest entry format that it reads,
 * and a leader uses a feature only after all members have reported its {@link #format}.
 */
public enum Feature {
    /** A long command that arrives in parts. */
    LONG_COMMANDS(2, "split long commands"),
    /** Changes of the cluster map and spec. The client that makes the change checks the other members. */
    CLUSTER_CHANGES(2, "change the cluster"),
    /** The effects of Redis 7.2 in the cases in which the first release differed. */
    REDIS_7_2_EFFECTS(3, "apply the effects of Redis 7.2"),
    /** Replication from a Redis server. */
    FOLLOW(4, "replicate from a Redis server"),
    SLOT_MIGRATION(5, "move slots"),
    /** Client sessions, which make retried writes execute exactly once. */
    SESSIONS(6, "recover writes"),
    /** Two-phase commit across groups. */
    TRANSACTIONS(7, "run cross-group transactions"),
    LARGE_VALUE_MIGRATION(8, "move large values"),
    /** The commands and options of Redis 8.8 and Valkey 9.1. */
    LEVEL_3(9, "run the commands of cluster version 3");

    /** The entry format of the first release, which has none of the features. */
    public static final int FIRST_FORMAT = 1;
    /** The highest entry format that this release reads. */
    public static final int NEWEST_FORMAT = LEVEL_3.format;

    private final int format;
    private final String action;

    Feature(int format, String action) {
        this.format = format;
        this.action = action;
    }

    /** Returns the lowest entry format that includes the feature. */
    public int format() {
        return format;
    }

    /** Returns the verb phrase that names the feature in error replies. */
    public String action() {
        return action;
    }
}
