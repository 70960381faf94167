package dev.balsa.node.command.call;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import org.jspecify.annotations.Nullable;

/** The environment of a command apart from the keyspace. */
public interface CommandContext {
    /** The commands that a script or a transaction may run. */
    CommandTable commands();

    boolean inScript();

    /** Returns the cluster version at which the command runs. A read outside the log runs at the newest. */
    ClusterVersion version();

    default boolean supports(Feature feature) {
        return version().supports(feature);
    }

    /** Returns whether this group owns the slot. The result is the same on every replica. */
    boolean owns(int slot);

    /** Returns whether this group owns all slots. */
    boolean ownsAll();

    /** The recorder of command effects, or null if there is none. */
    @Nullable
    ChangeRecorder recorder();
}
