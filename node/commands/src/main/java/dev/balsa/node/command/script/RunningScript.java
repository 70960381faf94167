package dev.balsa.node.command.script;

import dev.balsa.proto.log.Feature;
import java.util.List;

/** A running script, as seen by the code that supervises it. */
public interface RunningScript {
    /** The SHA-1 digest of a script, or the name of a function. */
    String name();

    boolean isFunction();

    /** Returns whether all nodes that run the script have the feature. */
    boolean supports(Feature feature);

    /** The arguments of the command that runs the script. */
    List<byte[]> words();

    /** Returns whether the script has started writing. */
    boolean wrote();

    /** Returns whether the run cannot affect the replicated state, so that replicas need not agree on its course. */
    boolean mayDiverge();

    /** The number of instructions used so far. It is the same on every replica at the same point in the script. */
    long used();

    /** A unique ID of this run, the same on every replica. */
    long id();
}
