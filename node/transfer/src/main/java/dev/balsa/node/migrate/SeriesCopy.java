package dev.balsa.node.migrate;

import dev.balsa.node.aof.KeyDigest;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.type.series.Links;
import dev.balsa.node.type.series.SeriesType;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies time series by commands, because servers cannot read each other's payloads. The rules are created last, so
 * that copying a source does not write to its destinations. Used by one thread.
 */
final class SeriesCopy {
    private static final int PAGE_SAMPLES = 10_000;

    /** Redis reads these as options also among the labels, and then stores them as labels too. */
    private static final Set<String> NO_LABELS = Set.of("IGNORE", "ON_DUPLICATE", "DUPLICATE_POLICY");

    private final SourceAddress source;
    private final MigrationTarget target;
    private final Consumer<String> out;
    private final Set<String> reportedLabels = new HashSet<>();

    /** The commands that create the rules, by database and source key. */
    private final Map<List<String>, List<byte[][]>> rules = new LinkedHashMap<>();

    /** The reply of TS.INFO. */
    private record Description(Map<String, RespReply> fields) {
        /** @param absent the value for a release that lacks the field, or reports nil */
        String text(String name, String absent) {
            RespReply value = fields.get(name);
            return value == null || value instanceof RespReply.Null ? absent : SeriesCopy.text(value);
        }

        List<List<String>> rows(String name) {
            return items(fields.get(name)).stream()
                    .map(row -> items(row).stream().map(SeriesCopy::text).toList())
                    .toList();
        }
    }

    SeriesCopy(SourceAddress source, MigrationTarget target, Consumer<String> out) {
        this.source = source;
        this.out = out;
        this.target = target;
    }

    static boolean isSeries(byte[] payload) {
        return DumpPayload.moduleName(payload, 0, payload.length).equals(SeriesType.NAME);
    }

    /** Throws {@link UserError} if the target could not take the rules of a series. */
    void check(RespClient client, byte[] key) throws IOException {
        Description info = info(client, key);
        String name = new String(key, StandardCharsets.ISO_8859_1);
        for (List<String> rule : info == null ? List.<List<String>>of() : info.rows("rules")) {
            if (!Links.shareSlot(name, rule.getFirst()) && target.groups().size() > 1) {
                throw new UserError("the time series '" + KeyDigest.shown(key) + "' has a rule whose destination is in"
                        + " another slot: give both keys a hash tag at the source, or use a target with one group");
            }
        }
    }

    /** Replaces a key at the target. If it has just been deleted or replaced, the next pass notices. */
    void copy(RespClient client, String database, byte[] key, long deadlineMillis) throws IOException {
        Description info = info(client, key);
        if (info == null) {
            return;
        }
        List<String> labels = info.rows("labels").stream()
                .filter(pair -> isLabel(pair.getFirst(), key))
                .flatMap(List::stream)
                .toList();
        send(
                database,
                command("DEL", key),
                command(
                        "TS.CREATE",
                        key,
                        List.of("RETENTION", info.text("retentionTime", "0")),
                        List.of("CHUNK_SIZE", info.text("chunkSize", "4096")),
                        List.of("ENCODING", info.text("chunkType", "compressed")),
                        "LABELS",
                        labels));
        List<String> newest = copySamples(client, database, key);
        send(
                database,
                command(
                        "TS.ALTER",
                        key,
                        List.of("DUPLICATE_POLICY", info.text("duplicatePolicy", "block")),
                        List.of("IGNORE", info.text("ignoreMaxTimeDiff", "0"), info.text("ignoreMaxValDiff", "0"))),
                deadlineMillis == 0 ? command("PERSIST", key) : command("PEXPIREAT", key, deadlineMillis));
        keepRules(database, key, info, newest);
    }

    private boolean isLabel(String name, byte[] key) {
        boolean isOption = NO_LABELS.contains(name);
        if (isOption && reportedLabels.add(name)) {
            out.accept("series     " + name + " is an option, and is not copied as a label, first of '"
                    + KeyDigest.shown(key) + "'");
        }
        return !isOption;
    }

    /** Returns the newest sample, or nothing. */
    private List<String> copySamples(RespClient client, String database, byte[] key) throws IOException {
        List<String> newest = List.of();
        for (long from = 0; from >= 0; ) {
            client.send(command("TS.RANGE", key, from, "+", "COUNT", PAGE_SAMPLES));
            List<RespReply> page = items(receive(client));
            List<Object> words = new ArrayList<>();
            for (RespReply sample : page) {
                newest = items(sample).stream().map(SeriesCopy::text).toList();
                words.add(List.of(key, newest));
            }
            for (RespReply one : page.isEmpty() ? page : items(send(database, command("TS.MADD", words)))) {
                if (one instanceof RespReply.Error(String line)) {
                    throw new UserError("a sample of '" + KeyDigest.shown(key) + "' cannot be copied: " + line);
                }
            }
            from = page.size() < PAGE_SAMPLES ? -1 : Long.parseLong(newest.getFirst()) + 1;
        }
        return newest;
    }

    private void keepRules(String database, byte[] key, Description info, List<String> newest) {
        List<byte[][]> commands = new ArrayList<>();
        for (List<String> rule : info.rows("rules")) {
            commands.add(command(
                    "TS.CREATERULE",
                    key,
                    rule.get(0),
                    "AGGREGATION",
                    rule.get(2),
                    rule.get(1),
                    rule.subList(3, rule.size())));
        }
        if (!commands.isEmpty() && !newest.isEmpty()) {
            // A duplicate makes each rule compute its open bucket from the samples.
            commands.add(command("TS.ADD", key, newest, "ON_DUPLICATE", "FIRST"));
        }
        List<String> name = List.of(database, new String(key, StandardCharsets.ISO_8859_1));
        rules.compute(name, (_, _) -> commands.isEmpty() ? null : commands);
    }

    /** Called for a key that is no longer a series at the source. */
    void forget(String database, byte[] key) {
        if (!rules.isEmpty()) {
            rules.remove(List.of(database, new String(key, StandardCharsets.ISO_8859_1)));
        }
    }

    /** Called when all keys have been copied for the last time. */
    void createRules() throws IOException {
        for (Map.Entry<List<String>, List<byte[][]>> series : rules.entrySet()) {
            send(series.getKey().getFirst(), series.getValue().toArray(byte[][][]::new));
        }
    }

    /** Returns what changes with the rules of a series, which Redis leaves out of its payload. */
    String describeRules(RespClient client, byte[] key) throws IOException {
        Description info = info(client, key);
        return info == null ? "" : info.rows("rules").toString();
    }

    private @Nullable Description info(RespClient client, byte[] key) throws IOException {
        client.send(command("TS.INFO", key));
        List<RespReply> pairs = items(receive(client));
        Map<String, RespReply> fields = new HashMap<>();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            fields.put(text(pairs.get(i)), pairs.get(i + 1));
        }
        return fields.isEmpty() ? null : new Description(fields);
    }

    /** Returns null if the key is no longer a series. */
    private @Nullable RespReply receive(RespClient client) throws IOException {
        RespReply reply = client.receive();
        if (!(reply instanceof RespReply.Error(String line))) {
            return reply;
        } else if (line.startsWith("WRONGTYPE") || line.contains("key does not exist")) {
            return null;
        }
        throw source.refusal(line);
    }

    /** Returns the last reply. */
    private RespReply send(String database, byte[][]... commands) throws IOException {
        List<byte[][]> all = new ArrayList<>(List.of(commands));
        all.addFirst(RespClient.words("SELECT", database));
        return target.all(all).getLast();
    }

    private static byte[][] command(Object... words) {
        return RequestBytes.words(words).toArray(byte[][]::new);
    }

    private static List<RespReply> items(@Nullable RespReply reply) {
        return reply instanceof RespReply.Array(List<RespReply> items) ? items : List.of();
    }

    private static String text(RespReply reply) {
        return switch (reply) {
            case RespReply.Bulk(byte[] bytes) -> new String(bytes, StandardCharsets.ISO_8859_1);
            case RespReply.Simple(String text) -> text;
            case RespReply.Int(long value) -> Long.toString(value);
            default -> "";
        };
    }
}
