package dev.balsa.node.replica;

import dev.balsa.node.state.ScriptLimits;

/** What scripts ask of their surroundings. Thread-safe. */
public interface ScriptSettings {
    /** What this node's configuration says scripts may use. */
    default ScriptLimits scriptLimits() {
        return ScriptLimits.DEFAULT;
    }

    /** So long a script may run before others hear BUSY, and can end it; 0: for ever. */
    default long busyReplyMillis() {
        return 5000;
    }

    /** Where messages go that scripts publish. */
    default MessageSink messages() {
        return MessageSink.NONE;
    }
}
