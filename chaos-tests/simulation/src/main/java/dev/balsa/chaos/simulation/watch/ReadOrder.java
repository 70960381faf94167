package dev.balsa.chaos.simulation.watch;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The order in which one replica receives and answers the GET commands of each connection. */
final class ReadOrder {
    /** A refused read is never answered, so only the latest are kept. */
    private static final int KEPT_MAX = 200;

    private final Map<Long, List<Read>> byClient = new HashMap<>();

    private static final class Read {
        final Request request;
        final int slot;
        boolean overtaken;

        Read(Request request, int slot) {
            this.request = request;
            this.slot = slot;
        }
    }

    /** A frontend submits a request again after a refusal, and reuses it for later commands. */
    void arrives(Request request, Args args) {
        if (args.count() == 2 && args.is(0, "GET")) {
            List<Read> reads = byClient.computeIfAbsent(request.clientId(), _ -> new ArrayList<>());
            reads.removeIf(read -> read.request.equals(request));
            reads.add(new Read(request, Slots.slot(args, 1)));
            if (reads.size() > KEPT_MAX) {
                reads.removeFirst();
            }
        }
    }

    /** Returns false if a later read of the same connection and slot was answered first. */
    boolean tryAnswer(Request request) {
        List<Read> reads = byClient.getOrDefault(request.clientId(), List.of());
        for (int i = 0; i < reads.size(); i++) {
            if (reads.get(i).request.equals(request)) {
                Read answered = reads.remove(i);
                for (Read earlier : reads.subList(0, request.followsRead() ? i : 0)) {
                    earlier.overtaken |= earlier.slot == answered.slot;
                }
                return !answered.overtaken;
            }
        }
        return true;
    }
}
