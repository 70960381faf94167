package dev.balsa.proxy.backend;

import dev.balsa.proto.resp.Args;

/** The three ways in which a request ends. A backend calls exactly one of them, once, from any thread. */
public interface ReplyChannel {
    /** Delivers the reply. The bytes are valid during the call. */
    void reply(byte[] bytes, int offset, int length);

    /** Reports that the request was not executed and never will be, so a retry is safe. */
    void notExecuted(Request.Refusal refusal, Args args);

    /** Reports that the request may or may not take effect. A write must not be retried. */
    void outcomeUnknown(String reason);

    /** Restarts the routing timeout before a refusal, because the request spent its time waiting at a leader. */
    default void restartTimeout() {}
}
