package dev.balsa.node.replica;

import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.log.EntryFormatException;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.List;

/*
 * A long script lets its loop run, and a script of another group may start there. The outer script then cannot continue
 * before the inner one ends. Because a follower's script waits for its leader's, two nodes could deadlock:
 *
 *     node 1   outer: leader of A   inner: follower of B, waits for node 2
 *     node 2   outer: leader of B   inner: follower of A, waits for node 1
 *
 * Resource ordering prevents this. A logged script starts only inside the scripts of groups with a lower name, so every
 * wait within a loop is for a group with a higher name.
 */

/** Orders the scripts of groups that share an event loop. One instance per replica, owned by its loop. */
final class ScriptNesting {
    private static final List<String> SCRIPT_COMMANDS =
            List.of("EVAL", "EVALSHA", "FCALL", "EVAL_RO", "EVALSHA_RO", "FCALL_RO");
    /** The highest name among the groups whose scripts are suspended on this thread; empty if there are none. */
    private static final ThreadLocal<String> SUSPENDED = ThreadLocal.withInitial(() -> "");

    private final String group;
    private final EventLoop loop;

    ScriptNesting(String group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    /** Suspends the group's script for one iteration of the loop. */
    void yieldToLoop() {
        String outer = SUSPENDED.get();
        SUSPENDED.set(outer.compareTo(group) > 0 ? outer : group);
        try {
            LoopTurn.take(loop);
        } finally {
            SUSPENDED.set(outer);
        }
    }

    /** Returns whether an entry of the group must wait for the end of another group's script. */
    boolean defers(ByteBuffer entry) {
        try {
            return SUSPENDED.get().compareTo(group) > 0 && mayRunScript(entry);
        } catch (EntryFormatException _) {
            return false; // The attempt to apply the entry reports the error.
        }
    }

    /** Searches all arguments, because transactions and envelopes carry their commands there. */
    private static boolean mayRunScript(ByteBuffer entry) {
        EntryReader commands = new EntryReader().wrap(entry);
        Args args = new Args();
        while (commands.next(args)) {
            if (TransactionMessages.runsBranch(args)) {
                return true;
            }
            for (int i = 0; i < args.count(); i++) {
                for (String name : SCRIPT_COMMANDS) {
                    if (args.is(i, name)) {
                        return true;
                    }
                }
            }
        }
        return commands.hasParts();
    }
}
