package dev.balsa.proxy.route;

import dev.balsa.proto.resp.RespReplyDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The structure of a reply's bytes, as far as replies of several groups are put together. Stateless. */
final class ReplyBytes {
    private ReplyBytes() {}

    /** Sum of replies that are integers, or the lengths of arrays. */
    static long sum(byte[][] replies) {
        long sum = 0;
        for (byte[] reply : replies) {
            sum += number(reply, 0);
        }
        return sum;
    }

    /** The number in the line at {@code from}, after its type. */
    static long number(byte[] reply, int from) {
        return Long.parseLong(new String(reply, from + 1, lineEnd(reply, from) - 3 - from, StandardCharsets.US_ASCII));
    }

    /** The position behind the line at {@code from}. */
    static int lineEnd(byte[] reply, int from) {
        int i = from;
        while (reply[i] != '\n') {
            i++;
        }
        return i + 1;
    }

    /** The position behind the bulk string, null or one-line element at {@code from}. */
    static int elementEnd(byte[] reply, int from) {
        int end = lineEnd(reply, from);
        if (reply[from] != '$') {
            return end;
        }
        long length = number(reply, from);
        return length < 0 ? end : Math.toIntExact(end + length + 2);
    }

    /** Whether the reply at {@code from} is nil, in either protocol. */
    static boolean isNil(byte[] reply, int from) {
        return reply[from] == '_' || (reply[from] == '*' || reply[from] == '$') && reply[from + 1] == '-';
    }

    /** The reply that begins at {@code from}, of any kind. */
    static byte[] at(byte[] replies, int from) {
        return Arrays.copyOfRange(replies, from, from + new RespReplyDecoder().decode(replies, from, replies.length));
    }

    /** The line of an error, without its minus. */
    static String errorLine(byte[] reply) {
        return new String(reply, 1, lineEnd(reply, 0) - 3, StandardCharsets.ISO_8859_1);
    }

    /** Whether the reply at {@code from} says that the real one was too long to be kept. */
    static boolean isLost(byte[] reply, int from) {
        return reply[from] == '-' && errorLine(at(reply, from)).startsWith("LOST the reply");
    }

    /** The bulk string at {@code from}. */
    static byte[] bulk(byte[] reply, int from) {
        return Arrays.copyOfRange(reply, lineEnd(reply, from), elementEnd(reply, from) - 2);
    }

    /** The elements of an array of bulk strings. */
    static List<byte[]> bulks(byte[] reply, int from) {
        List<byte[]> bulks = new ArrayList<>();
        int at = lineEnd(reply, from);
        for (long left = number(reply, from); left > 0; left--) {
            bulks.add(bulk(reply, at));
            at = elementEnd(reply, at);
        }
        return bulks;
    }
}
