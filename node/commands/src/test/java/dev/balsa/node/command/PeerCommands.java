package dev.balsa.node.command;

import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Random requests from the command list of a Redis or Valkey, as its COMMAND DOCS describes it. */
final class PeerCommands {
    private static final Set<String> GROUPS = Set.of(
            "string",
            "hash",
            "list",
            "set",
            "sorted-set",
            "stream",
            "bitmap",
            "hyperloglog",
            "geo",
            "generic",
            "array");

    /** Valid forms that random arguments seldom produce; # is a number below 4, and ? is a letter. */
    private static final List<String> TEMPLATES = List.of(
            "XGROUP CREATE stream# g# 0 MKSTREAM",
            "XADD stream# 1-* ? ?",
            "XADD stream# * ? ?",
            "XREADGROUP GROUP g# ? COUNT 2 STREAMS stream# >",
            "XACK stream# g# 1-# 1-#",
            "XREADGROUP GROUP g# ? COUNT 2 CLAIM 1000000 STREAMS stream# >",
            "XNACK stream# g# FAIL IDS 2 1-# 1-#",
            "XNACK stream# g# SILENT IDS 1 1-# FORCE",
            "XNACK stream# g# FATAL IDS 1 1-#",
            "XPENDING stream# g# - + 9",
            "XCLAIM stream# g# ? 0 1-# 1-#",
            "XAUTOCLAIM stream# g# ? 1000000 0",
            "XADD stream# IDMP ? ? * ? ?",
            "XADD stream# IDMPAUTO ? * ? 1",
            "XCFGSET stream# IDMP-DURATION 1000# IDMP-MAXSIZE 1#",
            "XIDMPRECORD stream# old first 1-1",
            "XTRIM stream# MAXLEN 1# ACKED",
            "XADD stream# DELREF MAXLEN 2# 1-* ? ?",
            "XACKDEL stream# g# ACKED IDS 1 1-#",
            "XDELEX stream# DELREF IDS 1 1-#",
            "HSET hash# ? 1 ? 2 ? 3",
            "HEXPIRE hash# 100000# FIELDS 2 ? ?",
            "HEXPIRE hash# 100000# FIELDS 1 ? XX",
            "HPERSIST hash# FIELDS 1 ?",
            "HSETEX hash# FIELDS 2 ? 1 ? 2 EX 1000000",
            "HSETEX hash# XX EX 1000000 FIELDS 1 ? 1",
            "HGETEX hash# FIELDS 1 ? EX 2000000",
            "SET string# 1#",
            "INCREX string# BYINT # UBOUND 12 SATURATE EX 99999",
            "INCREX string# BYFLOAT 0.# LBOUND 1#",
            "DELIFEQ string# 1#",
            "ZADD zset# # ? 1# ?",
            "SADD set# ? ? #",
            "RPUSH list# # ?",
            "ZUNIONSTORE zset# 2 zset# set# WEIGHTS 2 # AGGREGATE COUNT",
            "GEOADD geo 1# 3# ?",
            "GEOSEARCHSTORE zset# geo BYPOLYGON 3 9.5 29.5 13.7 30.2 11.1 34.3",
            "PFADD log# ? ?",
            "PFCOUNT log#",
            "PFMERGE log#",
            "PFMERGE log# log#",
            "DEL log#",
            "MSETEX 3 string# ? string# ? string# ? EX 1000000",
            "ZADD lex 0 ? 0 ?",
            "ZRANGEBYLEX lex (? +",
            "ZREVRANGEBYLEX lex [? -",
            "ZLEXCOUNT lex [? [?",
            "ZREMRANGEBYLEX lex (? [?");

    private static final Reply.Bulk END = new Reply.Bulk("end of reply");

    private final List<CommandSpec> specs = new ArrayList<>();
    private final RandomRequests requests;
    private final Random random;

    /** @param wanted selects commands by their spec */
    PeerCommands(RespConnection peer, long seed, Predicate<CommandSpec> wanted) throws IOException {
        Map<String, CommandSpec> facts = new HashMap<>();
        for (CommandSpec spec : SpecReply.read(peer.raw("COMMAND").getBytes(StandardCharsets.ISO_8859_1))) {
            facts.put(spec.name(), spec);
            spec.subcommands().forEach(sub -> facts.put(sub.name(), sub));
        }
        read(peer.call("COMMAND", "DOCS"), facts);
        specs.removeIf(wanted.negate());
        requests = new RandomRequests(seed, specs, true);
        random = new Random(seed);
    }

    private void read(Reply docs, Map<String, CommandSpec> facts) {
        fields(docs).forEach((name, reply) -> {
            Map<String, Reply> doc = fields(reply);
            CommandSpec spec = facts.get(name);
            if (doc.containsKey("subcommands")) {
                read(doc.get("subcommands"), facts);
            } else if (spec != null) {
                specs.add(new CommandSpec(
                        name,
                        spec.arity(),
                        spec.flagBits(),
                        spec.firstKey(),
                        spec.lastKey(),
                        spec.keyStep(),
                        spec.keySpecs(),
                        spec.categories(),
                        List.of(),
                        new CommandSpec.Doc(
                                "", text(doc, "since"), text(doc, "group"), "", null, false, arguments(doc)),
                        List.of()));
            }
        });
    }

    private static List<Argument> arguments(Map<String, Reply> parent) {
        return !(parent.get("arguments") instanceof Reply.Elements all)
                ? List.of()
                : all.items().stream()
                        .map(item -> {
                            Map<String, Reply> argument = fields(item);
                            String flags = argument.containsKey("flags")
                                    ? argument.get("flags").shown()
                                    : "";
                            return new Argument(
                                    text(argument, "name"),
                                    Argument.Type.valueOf(text(argument, "type")
                                            .toUpperCase(Locale.ROOT)
                                            .replace('-', '_')),
                                    -1,
                                    text(argument, "token"),
                                    "",
                                    flags.contains("optional"),
                                    flags.contains("multiple"),
                                    flags.contains("multiple_token"),
                                    arguments(argument));
                        })
                        .toList();
    }

    /** Returns a map of RESP2 or RESP3 by its keys. */
    static Map<String, Reply> fields(Reply map) {
        List<Reply> items = map instanceof Reply.Pairs pairs ? pairs.items() : ((Reply.Elements) map).items();
        Map<String, Reply> fields = new TreeMap<>();
        for (int i = 0; i < items.size(); i += 2) {
            fields.put(((Reply.Bulk) items.get(i)).bytes(), items.get(i + 1));
        }
        return fields;
    }

    private static String text(Map<String, Reply> fields, String name) {
        return fields.get(name) instanceof Reply.Bulk(String text) ? text : "";
    }

    /** Returns whether a command operates on the values of one database. */
    static boolean isOnData(CommandSpec spec) {
        return GROUPS.contains(spec.doc().group()) && !spec.name().matches("migrate|wait.*|pf(debug|selftest)|.*help");
    }

    /** Returns a request that the syntax alone has produced. */
    List<String> fromSyntax() {
        return requests.next();
    }

    List<CommandSpec> specs() {
        return specs;
    }

    List<String> next() {
        return random.nextInt(4) > 0 ? requests.next() : template(random);
    }

    static List<String> template(Random random) {
        return List.of(Pattern.compile("[#?]")
                .matcher(TEMPLATES.get(random.nextInt(TEMPLATES.size())))
                .replaceAll(hole ->
                        hole.group().equals("#") ? "" + random.nextInt(4) : "" + (char) ('a' + random.nextInt(6)))
                .split(" ", -1));
    }

    /** Sends a request inside a transaction, so that it does not block. */
    static Reply call(RespConnection server, List<String> request) throws IOException {
        if (!request.getFirst().matches("(?i)b[lrz].*|xread.*")) {
            // Redis 8.8 sends two replies to some malformed requests.
            server.send(request);
            server.send(List.of("ECHO", END.bytes()));
            Reply first = server.receive();
            Reply next = server.receive();
            while (!next.equals(END)) {
                next = server.receive();
            }
            return first;
        }
        server.call("MULTI");
        Reply queued = server.call(request);
        return server.call("EXEC") instanceof Reply.Elements results
                ? results.items().getFirst()
                : queued;
    }
}
