package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Clients that each add documents with their own tag to an index over all groups, and count them with a search. A
 * search finds every acknowledged document, although it runs in slices between other commands.
 */
final class SearchLoad extends Sessions {
    private static final int DOCUMENTS_OF_A_WRITE_MAX = 20;

    private final Map<String, Documents> documents = new TreeMap<>();

    private static final class Documents {
        long acknowledged;
        long sent;
    }

    SearchLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    @Override
    public void start() throws InterruptedException {
        insist(
                "the index must be created",
                "FT.CREATE documents PREFIX 1 document: SCHEMA owner TAG n NUMERIC".split(" ", -1));
        super.start();
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        Documents own = documents.computeIfAbsent(client, _ -> new Documents());
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            while (proceed()) {
                if (random.nextInt(3) == 0) {
                    add(session, client, own);
                }
                String _ = count(session, client, own);
            }
        }
    }

    /** Writes the documents after the acknowledged ones, some of which may exist already. */
    private void add(Session session, String client, Documents own) throws IOException {
        long end = own.acknowledged + random.nextInt(1, DOCUMENTS_OF_A_WRITE_MAX);
        own.sent = Math.max(own.sent, end);
        List<RespReply> replies = session.call(LongStream.range(own.acknowledged, end)
                .mapToObj(n -> List.of("HSET", "document:" + client + ":" + n, "owner", client, "n", Long.toString(n)))
                .toList());
        own.acknowledged +=
                replies.stream().takeWhile(RespReply.Int.class::isInstance).count();
    }

    /** Returns the error of the search, or an empty string. */
    private static String count(Session session, String client, Documents own) throws IOException {
        Object reply = Session.plain(session.call(
                "FT.SEARCH",
                "documents",
                "@owner:{" + client + "} @n:[0 +inf]",
                "SORTBY",
                "n",
                "NOCONTENT",
                "LIMIT",
                "0",
                "3"));
        if (!(reply instanceof List<?> page && page.getFirst() instanceof Long found)) {
            return reply.toString();
        }
        if (found < own.acknowledged || found > own.sent) {
            throw new Violation("search: " + client + " finds " + found + " documents, although " + own.acknowledged
                    + " of " + own.sent + " were acknowledged");
        }
        return "";
    }

    @Override
    public void check() throws InterruptedException {
        for (Map.Entry<String, Documents> client : documents.entrySet()) {
            Progress.await("the index must be searchable", 60, () -> {
                try (Session session = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "last")) {
                    return count(session, client.getKey(), client.getValue());
                } catch (IOException e) {
                    return String.valueOf(e.getMessage());
                }
            });
        }
    }
}
