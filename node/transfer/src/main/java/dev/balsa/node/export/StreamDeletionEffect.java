package dev.balsa.node.export;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes XACKDEL and XDELEX as XACK and XDEL, which every version of Redis has. Pure functions. */
final class StreamDeletionEffect {
    private static final long NOT_FOUND = -1;
    private static final long DELETED = 1;

    private StreamDeletionEffect() {}

    static void write(EffectOutput out, int index, String word, Args args, RespReply reply, Database database)
            throws IOException {
        long ref = database.find(args.array(), args.offset(1), args.length(1));
        if (ref == Keyspace.MISSING) {
            return;
        }
        boolean acknowledges = word.equals("XACKDEL");
        List<RespReply> results = ((RespReply.Array) reply).items();
        int first = 0;
        boolean allGroups = false;
        for (int i = acknowledges ? 3 : 2; i < args.count(); i++) {
            allGroups |= args.is(i, "DELREF");
            first = args.is(i, "IDS") ? i + 2 : first;
        }
        List<byte[]> acknowledged = new ArrayList<>();
        List<byte[]> deleted = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            long result = ((RespReply.Int) results.get(i)).value();
            if (acknowledges ? result != NOT_FOUND : allGroups) {
                acknowledged.add(args.copy(first + i));
            }
            if (result == DELETED) {
                deleted.add(args.copy(first + i));
            }
        }
        List<byte[]> groups =
                allGroups ? groups(Streams.at(database, ref)) : acknowledges ? List.of(args.copy(2)) : List.of();
        out.atomically(() -> {
            for (byte[] group : groups) {
                write(out, index, "XACK", List.of(args.copy(1), group), acknowledged);
            }
            write(out, index, "XDEL", List.of(args.copy(1)), deleted);
        });
    }

    private static List<byte[]> groups(Stream stream) {
        List<byte[]> names = new ArrayList<>();
        for (int i = 0; i < stream.groups(); i++) {
            names.add(stream.group(i).name());
        }
        return names;
    }

    private static void write(EffectOutput out, int index, String word, List<byte[]> head, List<byte[]> ids)
            throws IOException {
        if (!ids.isEmpty()) {
            RespWriter text = out.command(index, 1 + head.size() + ids.size());
            text.bulk(word);
            head.forEach(text::bulk);
            ids.forEach(text::bulk);
        }
    }
}
