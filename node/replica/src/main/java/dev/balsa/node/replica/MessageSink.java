package dev.balsa.node.replica;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;

/** The node's services for scripts: command statistics, the ACL log and node information. Thread-safe. */
public interface MessageSink {
    MessageSink NONE = new MessageSink() {};

    /**
     * Called on the replica that replies, after a script has called a command.
     *
     * @param clientId the local client that runs the script
     * @param args valid only during the call
     */
    default void called(long clientId, int database, Args args, boolean failed) {}

    /** Called on the replica that replies, when a script's command is rejected. */
    default void refused(Args args) {}

    /**
     * Called on the replica that replies, when a script's command returns an error.
     *
     * @param reply the error, whose minus sign is at {@code offset}
     * @param times 1, or -1 for an error that was already counted and becomes the script's reply
     */
    default void erred(byte[] reply, int offset, int length, int times) {}

    /** Returns the number of subscribers in the cluster that a message would reach. */
    default int subscribers(boolean shard, byte[] channel) {
        return 0;
    }

    /** Writes this node's reply to a script's query about the node, such as INFO. Synchronous; any thread. */
    default void answer(Args args, RespWriter reply) {
        reply.error("ERR This Redis command is not allowed from script");
    }

    /**
     * Called when an ACL check fails inside a script.
     *
     * @param object the command, key or channel
     * @param clientId the local client that runs the script
     */
    default void denied(Denial.Reason reason, String object, String user, long clientId) {}
}
