package dev.balsa.node.command.script;

import java.util.List;

/** A script while it runs, for those who look after it. */
public interface RunningScript {
    /** SHA-1 of a script, name of a function. */
    String name();

    boolean isFunction();

    /** Whether all nodes that run it know that it may have to ask before it writes. */
    boolean isAs72();

    /** The command that runs it. */
    List<byte[]> words();

    /** Whether it has begun to write. */
    boolean wrote();

    /** How many instructions it has used: the same on each replica wherever the script is at the same place. */
    long used();

    /** Tells it from all others, the same on each replica. */
    long id();
}
