package dev.balsa.node.command.call;

import org.jspecify.annotations.Nullable;

/** The environment of a command apart from the keyspace. */
public interface CommandContext {
    /** The commands that a script or a transaction may run. */
    CommandTable commands();

    boolean inScript();

    /**
     * Returns whether commands have the full semantics of Redis 7.2. Entries written at an older cluster version lack
     * some of them, because nodes of an older release may also apply those entries and replicas must stay identical.
     */
    boolean isAs72();

    /**
     * Returns whether the commands, options and formats of Redis 8.8 and Valkey 9.1 are available. Below cluster
     * version 3 a command must behave exactly as in the previous release, errors included, because a script can store
     * them.
     */
    boolean isLevel3();

    /** Returns whether this group owns the slot. The result is the same on every replica. */
    boolean owns(int slot);

    /** Returns whether this group owns all slots. */
    boolean ownsAll();

    /** The recorder of command effects, or null if there is none. */
    @Nullable ChangeRecorder recorder();
}
