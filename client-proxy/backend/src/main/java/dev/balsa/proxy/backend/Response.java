package dev.balsa.proxy.backend;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import org.jspecify.annotations.Nullable;

/** The outcome of a request as a value; see {@link ReplyChannel}. */
public sealed interface Response {
    /** A reply, which may be an error. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Reply(byte[] bytes) implements Response {}

    /** @param args the request, valid during the call that delivers the response */
    record Refused(Request.Refusal why, Args args) implements Response {}

    record Unknown(String reason) implements Response {}

    /** Returns the error line or the cause of the failure, or null for a successful reply. */
    default @Nullable String failure() {
        return switch (this) {
            case Reply(byte[] bytes) -> bytes[0] == '-' ? ReplyBytes.errorLine(bytes) : null;
            case Refused refused -> refused.why.errorLine();
            case Unknown(String reason) -> reason;
        };
    }

    default void sendTo(ReplyChannel channel) {
        switch (this) {
            case Reply(byte[] bytes) -> channel.reply(bytes, 0, bytes.length);
            case Refused(Request.Refusal why, Args args) -> channel.notExecuted(why, args);
            case Unknown(String reason) -> channel.outcomeUnknown(reason);
        }
    }
}
