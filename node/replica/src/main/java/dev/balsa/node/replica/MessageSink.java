package dev.balsa.node.replica;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;

/** Where messages go that scripts publish, what they were denied, and who answers them. Thread-safe. */
@FunctionalInterface
public interface MessageSink {
    /** Nobody listens. */
    MessageSink NONE = (shard, channel, message) -> {};

    /** @param shard whether by SPUBLISH */
    void publish(boolean shard, byte[] channel, byte[] message);

    /**
     * A script has called a command, on the replica that answers.
     *
     * @param clientId of the client of this process that runs the script
     * @param args valid during the call
     */
    default void called(long clientId, int database, Args args, boolean failed) {}

    /** A script was refused a command, on the replica that answers. */
    default void refused(Args args) {}

    /**
     * A script has met an error, on the replica that answers.
     *
     * @param reply begins at {@code offset} with its minus
     * @param times 1, or -1 for one that was met before and becomes the script's reply
     */
    default void erred(byte[] reply, int offset, int length, int times) {}

    /** Writes what this node replies to a script that asks about it: INFO, say. At once, from any thread. */
    default void answer(Args args, RespWriter reply) {
        reply.error("ERR This Redis command is not allowed from script");
    }

    /**
     * A script was denied what its user may not.
     *
     * @param object the command, key or channel
     * @param clientId of the client of this process that has run it
     */
    default void denied(Denial.Reason reason, String object, String user, long clientId) {}
}
