package dev.balsa.node.migrate;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scans the keys of all databases of one source server. Used by one thread. */
final class KeyScan {
    private static final String KEYS_AT_ONCE = "500";
    private static final Pattern DATABASE = Pattern.compile("(?m)^db([0-9]+):keys=([0-9]+)");

    private KeyScan() {}

    /** Receives keys while their database is selected. */
    interface Page {
        /** Returns false to end the scan. */
        boolean take(int database, List<byte[]> keys) throws IOException;
    }

    /** Returns the number of keys in each database that has any, from the section keyspace of INFO. */
    static Map<Integer, Long> sizes(String info) {
        Map<Integer, Long> sizes = new TreeMap<>();
        for (Matcher line = DATABASE.matcher(info); line.find(); ) {
            sizes.put(Integer.valueOf(line.group(1)), Long.valueOf(line.group(2)));
        }
        return sizes;
    }

    static Map<Integer, Long> sizes(SourceAddress source, RespClient client) throws IOException {
        return sizes(((RespReply.Bulk) source.ask(client, "INFO", "keyspace")).text());
    }

    static void run(SourceAddress source, RespClient client, Page page) throws IOException {
        for (int database : sizes(source, client).keySet()) {
            var _ = source.ask(client, "SELECT", Integer.toString(database));
            String cursor = "0";
            do {
                List<RespReply> reply =
                        ((RespReply.Array) source.ask(client, "SCAN", cursor, "COUNT", KEYS_AT_ONCE)).items();
                cursor = ((RespReply.Bulk) reply.get(0)).text();
                if (!page.take(
                        database,
                        ((RespReply.Array) reply.get(1))
                                .items().stream()
                                        .map(key -> ((RespReply.Bulk) key).bytes())
                                        .toList())) {
                    return;
                }
            } while (!cursor.equals("0"));
        }
    }

    /** Sends a command for each key, and returns the replies. An error reply causes a {@link UserError}. */
    static List<RespReply> each(SourceAddress source, RespClient client, String command, List<byte[]> keys)
            throws IOException {
        client.send(keys.stream()
                .map(key -> new byte[][] {MigrationTarget.word(command), key})
                .toList());
        List<RespReply> replies = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            replies.add(source.receive(client));
        }
        return replies;
    }

    /** Returns whether the server supports and permits a command on this key. */
    static boolean allows(RespClient client, String command, byte[] key) throws IOException {
        client.send(MigrationTarget.word(command), key);
        return !(client.receive() instanceof RespReply.Error);
    }

    /** Returns the payload of FUNCTION DUMP; an empty one from a server without functions. */
    static byte[] functions(SourceAddress source, RespClient client) throws IOException {
        client.send(RespClient.words("FUNCTION", "DUMP"));
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line) && !line.startsWith("ERR unknown command")) {
            throw source.refusal(line);
        }
        return reply instanceof RespReply.Bulk(byte[] payload) ? payload : new byte[0];
    }
}
