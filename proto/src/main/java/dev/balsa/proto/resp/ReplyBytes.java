package dev.balsa.proto.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Minimal parsing of encoded replies, enough to merge the replies of several groups. Stateless. */
public final class ReplyBytes {
    private static final byte[] OOM = "-OOM ".getBytes(StandardCharsets.US_ASCII);

    private ReplyBytes() {}

    /** Sum of replies that are integers, or the lengths of arrays. */
    public static long sum(byte[][] replies) {
        long sum = 0;
        for (byte[] reply : replies) {
            sum += number(reply, 0);
        }
        return sum;
    }

    /** The number in the line at {@code from}, after its type. */
    public static long number(byte[] reply, int from) {
        return Long.parseLong(new String(reply, from + 1, lineEnd(reply, from) - 3 - from, StandardCharsets.US_ASCII));
    }

    /** The position after the line at {@code from}. */
    public static int lineEnd(byte[] reply, int from) {
        int i = from;
        while (reply[i] != '\n') {
            i++;
        }
        return i + 1;
    }

    /** The position after the bulk string, null or one-line element at {@code from}. */
    public static int elementEnd(byte[] reply, int from) {
        int end = lineEnd(reply, from);
        if (reply[from] != '$') {
            return end;
        }
        long length = number(reply, from);
        return length < 0 ? end : Math.toIntExact(end + length + 2);
    }

    /** Returns whether the reply at {@code from} is nil, in either protocol. */
    public static boolean isNil(byte[] reply, int from) {
        return reply[from] == '_' || (reply[from] == '*' || reply[from] == '$') && reply[from + 1] == '-';
    }

    /** Returns whether a reply is the error for a lack of memory. */
    public static boolean isOutOfMemory(byte[] reply, int from, int length) {
        return Arrays.equals(reply, from, from + Math.min(length, OOM.length), OOM, 0, OOM.length);
    }

    /** The reply that begins at {@code from}, of any kind. */
    public static byte[] at(byte[] replies, int from) {
        return Arrays.copyOfRange(replies, from, from + new RespReplyDecoder().decode(replies, from, replies.length));
    }

    /** Encodes an error reply from its line, which has no minus. */
    public static byte[] error(String line) {
        RespWriter out = new RespWriter(line.length() + 8);
        out.error(line);
        return out.copy();
    }

    /** The line of an error, without its minus. */
    public static String errorLine(byte[] reply) {
        return new String(reply, 1, lineEnd(reply, 0) - 3, StandardCharsets.ISO_8859_1);
    }

    /** The bulk string at {@code from}. */
    public static byte[] bulk(byte[] reply, int from) {
        return Arrays.copyOfRange(reply, lineEnd(reply, from), elementEnd(reply, from) - 2);
    }

    /** The elements of an array of bulk strings. */
    public static List<byte[]> bulks(byte[] reply, int from) {
        List<byte[]> bulks = new ArrayList<>();
        int at = lineEnd(reply, from);
        for (long left = number(reply, from); left > 0; left--) {
            bulks.add(bulk(reply, at));
            at = elementEnd(reply, at);
        }
        return bulks;
    }

    public static byte[] integer(long value) {
        return value >= 0 && value <= 9
                ? new byte[] {':', (byte) ('0' + value), '\r', '\n'}
                : (":" + value + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
}
