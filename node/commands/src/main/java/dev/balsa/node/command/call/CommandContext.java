package dev.balsa.node.command.call;

import org.jspecify.annotations.Nullable;

/** What commands reach beside the keyspace. */
public interface CommandContext {
    /** The commands that a command may run in its turn: a script, a transaction. */
    CommandTable commands();

    /** Whether a script calls the command in execution. */
    boolean inScript();

    /**
     * Whether commands have the effects of Redis 7.2 throughout. Entries of an older version are without some: nodes of
     * that version may have to apply them, too, and replicas must stay the same.
     */
    boolean isAs72();

    /**
     * Whether the commands, options and formats of Redis 8.8 and Valkey 9.1 are available. Below cluster level 3 a
     * command must behave exactly as in the previous release, errors included, because a script can store them.
     */
    boolean isLevel3();

    /** Whether the slot is one of this group's; the same on each replica. */
    boolean owns(int slot);

    /** Who notes what commands do; null: nobody. */
    @Nullable ChangeRecorder recorder();
}
