package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The messages of client sessions, which make a retried write execute exactly once (Raft thesis, section 6.3). */
public final class SessionMessages {
    private SessionMessages() {}

    /** The first argument of {@link InternalCommand#SESSION}. The session's id and a number follow it. */
    public enum Verb {
        /** Opens a session. The number is its RESP version. */
        OPEN("OPEN"),
        /** Opens a session that has one write in flight at most. */
        OPEN_SERIAL("OPENONE"),
        /** Allows the group to drop the replies up to this sequence number. */
        ACKNOWLEDGE("HEARD"),
        /** Ends the session, and asks for the {@link Recovered} replies from this sequence number on. */
        RECOVER("RESUME");

        private final String word;

        Verb(String word) {
            this.word = word;
        }

        public List<byte[]> encode(long session, long number) {
            return InternalCommand.SESSION.words(word, session, number);
        }

        public boolean is(Args args) {
            return args.is(2, word);
        }

        public static boolean opens(Args args) {
            return OPEN.is(args) || OPEN_SERIAL.is(args);
        }
    }

    /**
     * The writes of a session that have run.
     *
     * @param forgotten the group may have dropped its record of writes up to this sequence number
     * @param replies by sequence number; empty if the reply was too long to be kept
     */
    public record Recovered(long forgotten, SequencedMap<Long, Optional<byte[]>> replies) {
        public void encode(RespWriter to) {
            to.array(1 + 2L * replies.size());
            to.integer(forgotten);
            replies.forEach((number, reply) -> {
                to.integer(number);
                reply.ifPresentOrElse(to::bulk, to::nil);
            });
        }

        /** Returns null if the group does not know the session. */
        public static @Nullable Recovered decode(byte[] reply) {
            if (!(RespReply.parse(reply) instanceof RespReply.Array(List<RespReply> items))
                    || items.isEmpty()
                    || !(items.getFirst() instanceof RespReply.Int(long forgotten))) {
                return null;
            }
            SequencedMap<Long, Optional<byte[]>> replies = new LinkedHashMap<>();
            for (int i = 1; i + 1 < items.size(); i += 2) {
                if (items.get(i) instanceof RespReply.Int(long number)) {
                    replies.put(
                            number,
                            items.get(i + 1) instanceof RespReply.Bulk(byte[] bytes)
                                    ? Optional.of(bytes)
                                    : Optional.empty());
                }
            }
            return new Recovered(forgotten, replies);
        }
    }
}
