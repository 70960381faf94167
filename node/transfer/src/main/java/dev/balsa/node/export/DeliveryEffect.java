package dev.balsa.node.export;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the delivery times that XREADGROUP has set. A replay of the command alone would use the time of the replay,
 * so it is followed by {@code XCLAIM key group consumer 0 id... TIME time JUSTID} for each stream. Pure functions.
 */
final class DeliveryEffect {
    private DeliveryEffect() {}

    static void write(EffectOutput out, Call call, RespReply reply) throws IOException {
        List<RespReply> keysAndEntries = switch (reply) {
            case RespReply.Map(List<RespReply> all) -> all;
            case RespReply.Array(List<RespReply> pairs) ->
                pairs.stream().flatMap(pair -> items(pair).stream()).toList();
            default -> List.of();
        };
        int groupAt = groupPosition(call.args());
        for (int i = 0; i < keysAndEntries.size(); i += 2) {
            byte[] key = ((RespReply.Bulk) keysAndEntries.get(i)).bytes();
            List<String> ids = delivered(call, key, groupAt, items(keysAndEntries.get(i + 1)));
            if (!ids.isEmpty()) {
                RespWriter text = out.command(call.databaseIndex(), 8 + ids.size());
                text.bulk("XCLAIM");
                text.bulk(key);
                text.bulk(call.args(), groupAt);
                text.bulk(call.args(), groupAt + 1);
                text.bulk(0);
                ids.forEach(text::bulk);
                text.bulk("TIME");
                text.bulk(call.nowMillis());
                text.bulk("JUSTID");
            }
        }
    }

    /** Returns the position of the group's name, which the consumer's name follows. The last GROUP option wins. */
    private static int groupPosition(Args args) {
        int position = 0;
        for (int i = 1; !args.is(i, "STREAMS"); i += args.is(i, "GROUP") ? 3 : args.is(i, "NOACK") ? 1 : 2) {
            position = args.is(i, "GROUP") ? i + 1 : position;
        }
        return position;
    }

    /** Omits deleted entries, and those that are not pending because of NOACK. */
    private static List<String> delivered(Call call, byte[] key, int groupAt, List<RespReply> entries) {
        Args args = call.args();
        Stream stream = Streams.at(call.db(), call.db().find(key, 0, key.length));
        StreamGroup group = stream.group(stream.findGroup(args.array(), args.offset(groupAt), args.length(groupAt)));
        byte[] consumer = args.copy(groupAt + 1);
        List<String> ids = new ArrayList<>();
        for (RespReply entry : entries) {
            String id = ((RespReply.Bulk) items(entry).getFirst()).text();
            int dash = id.indexOf('-');
            long place = group.pending()
                    .find(
                            Long.parseUnsignedLong(id, 0, dash, 10),
                            Long.parseUnsignedLong(id, dash + 1, id.length(), 10));
            if (items(entry).getLast() instanceof RespReply.Array
                    && place != IdMap.NONE
                    && group.deliveredAt(place) == call.nowMillis()
                    && Arrays.equals(group.ownerName(place), consumer)) {
                ids.add(id);
            }
        }
        return ids;
    }

    private static List<RespReply> items(RespReply array) {
        return ((RespReply.Array) array).items();
    }
}
