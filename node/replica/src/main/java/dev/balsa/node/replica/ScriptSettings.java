package dev.balsa.node.replica;

import dev.balsa.node.state.ScriptLimits;

/** The node's settings and services for scripts. Thread-safe. */
public interface ScriptSettings {
    /** Returns the script limits in this node's configuration. */
    default ScriptLimits scriptLimits() {
        return ScriptLimits.DEFAULT;
    }

    /** Returns how long a script may run before other clients get BUSY and can kill it; 0 = no limit. */
    default long busyReplyMillis() {
        return 5000;
    }

    /** Returns the services that scripts use. */
    default MessageSink messages() {
        return MessageSink.NONE;
    }
}
