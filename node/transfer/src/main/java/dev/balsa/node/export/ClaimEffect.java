package dev.balsa.node.export;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/*
 * Only this server knows how long an entry has been idle, so the effect names the claimed entries:
 *
 *     XAUTOCLAIM s g c 5000 0     XCLAIM s g c 0 1-1 1-2 TIME <log time>       the entries in the reply
 *                                 XACK s g 1-3                                 the entries that had been deleted
 *     XCLAIM s g c 5000 1-1 1-2   XCLAIM s g c 0 1-1 TIME <log time>
 *                                 XCLAIM s g c <max idle> 1-2 JUSTID           claims none, but drops deleted entries
 */

/** Encodes the effects of XCLAIM and XAUTOCLAIM. Pure functions. */
final class ClaimEffect {
    private static final int FIRST_ID = 5;

    private ClaimEffect() {}

    static void writeAuto(EffectOutput out, int index, Args args, byte[] reply, long nowMillis) throws IOException {
        List<RespReply> parts = ((RespReply.Array) RespReply.parse(reply, 0, reply.length)).items();
        List<String> claimed = ids(parts.get(1));
        List<String> gone = ids(parts.get(2));
        if (!claimed.isEmpty()) {
            List<String> options = new ArrayList<>(List.of("TIME", Long.toString(nowMillis)));
            if (args.is(args.count() - 1, "JUSTID") || args.count() > 6 && args.is(6, "JUSTID")) {
                options.add("JUSTID");
            }
            claim(out, index, args, "0", claimed, options);
        }
        if (!gone.isEmpty()) {
            RespWriter text = head(out, index, "XACK", 3 + gone.size(), args, 2);
            gone.forEach(text::bulk);
        }
        if (claimed.isEmpty() && gone.isEmpty()) {
            RespWriter text = out.command(index, 5);
            text.bulk("XGROUP");
            text.bulk("CREATECONSUMER");
            for (int i = 1; i <= 3; i++) {
                text.bulk(args, i);
            }
        }
    }

    /** @param keepsLastId whether LASTID is written even if no entry is claimed, although it always takes effect */
    static void write(EffectOutput out, int index, Args args, byte[] reply, long nowMillis, boolean keepsLastId)
            throws IOException {
        List<String> claimed = ids(RespReply.parse(reply, 0, reply.length));
        List<String> others = new ArrayList<>();
        int at = FIRST_ID;
        for (; at < args.count() && Character.isDigit(args.text(at).charAt(0)); at++) {
            String id = args.text(at).contains("-") ? args.text(at) : args.text(at) + "-0";
            if (!claimed.contains(id)) {
                others.add(id);
            }
        }
        if (!claimed.isEmpty()) {
            claim(out, index, args, "0", claimed, options(args, at, nowMillis));
        }
        List<String> options = new ArrayList<>(List.of("JUSTID"));
        for (int i = at; keepsLastId && claimed.isEmpty() && i + 1 < args.count(); i++) {
            if (args.is(i, "LASTID")) {
                options.addAll(List.of("LASTID", args.text(++i)));
            }
        }
        if (!others.isEmpty() || options.contains("LASTID")) {
            claim(out, index, args, Long.toString(Long.MAX_VALUE), others, options);
        }
    }

    /** Returns the options of a command, with an absolute delivery time. */
    private static List<String> options(Args args, int from, long nowMillis) {
        List<String> options = new ArrayList<>();
        long delivered = nowMillis;
        for (int i = from; i < args.count(); i++) {
            if (args.is(i, "IDLE")) {
                delivered = nowMillis - args.number(++i);
            } else if (args.is(i, "TIME")) {
                delivered = args.number(++i);
            } else {
                options.add(args.text(i));
            }
        }
        options.add("TIME");
        options.add(Long.toString(delivered < 0 || delivered > nowMillis ? nowMillis : delivered));
        return options;
    }

    private static void claim(
            EffectOutput out, int index, Args args, String idleMillis, List<String> ids, List<String> options)
            throws IOException {
        RespWriter text = head(out, index, "XCLAIM", FIRST_ID + ids.size() + options.size(), args, 3);
        text.bulk(idleMillis);
        ids.forEach(text::bulk);
        options.forEach(text::bulk);
    }

    /** Starts a command, and copies the first {@code same} arguments of the original. */
    private static RespWriter head(EffectOutput out, int index, String word, int count, Args args, int same)
            throws IOException {
        RespWriter text = out.command(index, count);
        text.bulk(word);
        for (int i = 1; i <= same; i++) {
            text.bulk(args, i);
        }
        return text;
    }

    /** Returns the IDs in a list of entries or of IDs. */
    private static List<String> ids(RespReply list) {
        List<String> ids = new ArrayList<>();
        for (RespReply item : ((RespReply.Array) list).items()) {
            RespReply id = item instanceof RespReply.Array(List<RespReply> entry) ? entry.getFirst() : item;
            ids.add(((RespReply.Bulk) id).text());
        }
        return ids;
    }
}
