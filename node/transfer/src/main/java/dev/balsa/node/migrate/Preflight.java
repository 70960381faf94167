package dev.balsa.node.migrate;

import dev.balsa.node.aof.KeyDigest;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.type.series.SeriesType;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Checks versions, ACL permissions and formats before a migration changes anything. Single use, by one thread. */
public final class Preflight {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long SCRATCH_BYTES = 16L << 30;
    private static final long SAMPLED_KEYS = 10_000;
    private static final byte[] SCRATCH_KEY = {'k'};

    private final SourceAddress source;
    private final ConnectOptions access;
    private final IndexCopy search;
    private final MigrationTarget target;
    private final Consumer<String> out;
    private final Set<String> types = new TreeSet<>();
    private long keys;

    public Preflight(
            SourceAddress source,
            ConnectOptions access,
            IndexCopy search,
            MigrationTarget target,
            Consumer<String> out) {
        this.source = source;
        this.access = access;
        this.search = search;
        this.target = target;
        this.out = out;
    }

    /**
     * A migration by PSYNC reads its whole copy before it changes the target, so a sample of the keys is enough for it.
     *
     * @param allKeys whether the type of every key is tested
     * @throws UserError with the first obstacle
     */
    public void run(boolean byScan, boolean allKeys) throws IOException {
        try (SourceMasters masters = new SourceMasters(source, access);
                ReplicaState scratch = new ReplicaState(1, SCRATCH_BYTES)) {
            List<SourceMaster> all = masters.ask();
            checkVersion(masters.server());
            checkIndexes(search.read());
            for (SourceMaster master : all) {
                try (RespClient client = master.address().open(access, TIMEOUT_MILLIS)) {
                    // Redis 6 would answer the probe with a full copy.
                    if (!byScan && masters.sendsAbsoluteTimes()) {
                        checkReplication(master.address(), client);
                    }
                    if (byScan || mayScan(client)) {
                        checkData(master.address(), client, scratch, allKeys ? Long.MAX_VALUE : SAMPLED_KEYS, byScan);
                    } else {
                        out.accept("check      the user may not scan " + master.address()
                                + ": the copy is tested instead");
                    }
                }
            }
            out.accept("check      " + masters.server() + ": no obstacle in " + keys + " keys"
                    + (types.isEmpty() ? "" : " (" + String.join(", ", types) + ")"));
            if (!byScan && types.contains("vectorset")) {
                out.accept("check      Redis 8.8 does not replicate a VADD that replaces a vector: stop such writes,"
                        + " and run 'balsa migrate verify' before the cutover");
            }
        }
    }

    private void checkVersion(String server) throws IOException {
        if (server.matches("redis ([1-5][.]|6[.]0).*")) {
            out.accept("check      " + server + " is older than 6.2, and has not been tested as a source");
        }
        if (server.matches("(redis (8[.]([2-9]|[1-9][0-9])|9|[1-9][0-9])|valkey (9|[1-9][0-9]))[.].*")
                && target.lacks(Feature.REDIS_8)) {
            throw new UserError(
                    server + " needs cluster version 3 at " + target + ": run 'balsa cluster finalize-upgrade'");
        }
    }

    private void checkIndexes(IndexCopy.Definitions definitions) throws IOException {
        List<IndexCopy.Index> indexes = definitions.indexes();
        if (!indexes.isEmpty() && target.lacks(Feature.SEARCH)) {
            throw new UserError(
                    "search indexes need cluster version 3 at " + target + ": run 'balsa cluster finalize-upgrade'");
        }
        if ((definitions.hasDictionaries()
                        || indexes.stream().anyMatch(index -> !index.synonyms().isEmpty()))
                && target.lacks(Feature.SEARCH_EXTENSIONS)) {
            throw new UserError("synonyms and dictionaries need cluster version 4 at " + target
                    + ": run 'balsa cluster finalize-upgrade'");
        }
    }

    /** A wrong number of arguments would hide a missing permission, so the offset is malformed instead. */
    private static void checkReplication(SourceAddress master, RespClient client) throws IOException {
        var _ = master.ask(client, "PING");
        client.send(RespClient.words("PSYNC", "?", "check"));
        if (client.receive() instanceof RespReply.Error(String line)
                && line.matches("(?s)(NOPERM|ERR unknown command).*")) {
            throw new UserError(master.refusal(line).getMessage() + ". Without PSYNC, use --by scan");
        }
    }

    private static boolean mayScan(RespClient client) throws IOException {
        boolean allowed = true;
        for (String request : List.of("INFO keyspace", "SELECT 0", "SCAN 0 COUNT 1")) {
            client.send(RespClient.words(request.split(" ", -1)));
            allowed &= !(client.receive() instanceof RespReply.Error);
        }
        client.send(RespClient.words("DUMP", "balsa-migrate"));
        return !(client.receive() instanceof RespReply.Error(String line) && !line.startsWith("MOVED")) && allowed;
    }

    private void checkData(SourceAddress master, RespClient client, ReplicaState scratch, long keysMax, boolean byScan)
            throws IOException {
        for (int database : KeyScan.sizes(master, client).keySet()) {
            CopyLoad.requireDatabase(database, target.databases());
        }
        if (byScan) {
            checkFunctions(KeyScan.functions(master, client), scratch);
        }
        KeyScan.run(master, client, (_, page) -> {
            if (page.isEmpty()) {
                return true;
            }
            if (byScan) {
                var _ = KeyScan.each(master, client, "PTTL", page.subList(0, 1));
            }
            // Without permission for TYPE, every value is tested.
            List<RespReply> kinds = KeyScan.allows(client, "TYPE", page.getFirst())
                    ? KeyScan.each(master, client, "TYPE", page)
                    : List.of();
            for (int i = 0; i < page.size(); i++) {
                String type = kinds.isEmpty() ? "" : ((RespReply.Simple) kinds.get(i)).text();
                if (byScan && type.equals(SeriesType.NAME)) {
                    types.add(type);
                    new SeriesCopy(master, target, out).check(client, page.get(i));
                } else if (!types.contains(type)) {
                    checkValue(
                            page.get(i),
                            type,
                            KeyScan.each(master, client, "DUMP", page.subList(i, i + 1)),
                            scratch,
                            byScan);
                }
            }
            keys += page.size();
            return keys < keysMax;
        });
    }

    private void checkValue(byte[] key, String type, List<RespReply> dump, ReplicaState scratch, boolean byScan) {
        if (!(dump.getFirst() instanceof RespReply.Bulk(byte[] payload)) || byScan && SeriesCopy.isSeries(payload)) {
            return;
        }
        if (DumpPayload.restore(payload, 0, payload.length, scratch.keyspace().database(0), SCRATCH_KEY, 0)
                != DumpPayload.Restored.DONE) {
            throw new UserError("the key '" + KeyDigest.shown(key) + "' has the type "
                    + (type.isEmpty() ? "" + payload[0] : type)
                    + ", which Balsa cannot load: "
                    + (SeriesCopy.isSeries(payload)
                            ? "use --by scan, which copies it by commands"
                            : "delete or convert it at the source")
                    + ". Nothing has changed");
        }
        if (!type.isEmpty()) {
            types.add(type);
        }
        scratch.keyspace().clear();
        while (scratch.keyspace().reclaim(Integer.MAX_VALUE)) {
            // Frees the sample.
        }
    }

    private static void checkFunctions(byte[] payload, ReplicaState scratch) {
        if (payload.length > 0) {
            String error = CrossGroupRewrite.run(
                    scratch,
                    Args.of(
                            MigrationTarget.word("FUNCTION"),
                            MigrationTarget.word("RESTORE"),
                            payload,
                            MigrationTarget.word("FLUSH")));
            if (!error.isEmpty()) {
                throw new UserError("the functions of the source cannot be loaded: " + error + ". Nothing has changed");
            }
        }
    }
}
