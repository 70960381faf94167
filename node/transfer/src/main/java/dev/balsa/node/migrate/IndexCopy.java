package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.SearchException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the definitions, synonyms and aliases of search indexes, and the dictionaries. Redis and Valkey store them in
 * formats of their own, so they are rebuilt from the replies of commands. Immutable.
 */
public final class IndexCopy {
    private static final int TIMEOUT_MILLIS = 60_000;
    /** The names in FT.INFO, and the options of FT.CREATE that they stand for. */
    private static final Map<String, String> INDEX_OPTIONS = Map.of(
            "key_type",
            "ON",
            "filter",
            "FILTER",
            "default_language",
            "LANGUAGE",
            "language_field",
            "LANGUAGE_FIELD",
            "default_score",
            "SCORE",
            "score_field",
            "SCORE_FIELD",
            "payload_field",
            "PAYLOAD_FIELD");

    private static final Map<String, String> VECTOR_OPTIONS = Map.of(
            "data_type",
            "TYPE",
            "dim",
            "DIM",
            "distance_metric",
            "DISTANCE_METRIC",
            "M",
            "M",
            "ef_construction",
            "EF_CONSTRUCTION");

    /** The errors of servers that cannot have synonyms. */
    private static final Pattern NO_SYNONYMS =
            Pattern.compile("ERR unknown command|not supported|needs cluster version");

    private final SourceAddress source;
    private final ConnectOptions access;
    private final @Nullable List<String> names;

    /** @param synonyms the terms of each group */
    record Index(IndexDefinition definition, Map<String, List<String>> synonyms) {
        List<byte[][]> commands() {
            List<byte[][]> commands = new ArrayList<>();
            commands.add(command(definition.words(), "FT.CREATE"));
            synonyms.forEach((group, terms) -> commands.add(command(terms, "FT.SYNUPDATE", definition.name(), group)));
            return commands;
        }
    }

    /** @param named the commands that create the aliases and the dictionaries */
    record Definitions(List<Index> indexes, List<byte[][]> named) {
        boolean hasDictionaries() {
            return named.stream().anyMatch(command -> Letters.of(command[0]).equals("FT.DICTADD"));
        }
    }

    /** @param names the aliases and dictionaries of the source; null if the user has not stated them */
    public IndexCopy(SourceAddress source, ConnectOptions access, @Nullable List<String> names) {
        this.source = source;
        this.access = access;
        this.names = names;
    }

    private static byte[][] command(List<String> rest, String... first) {
        return Stream.concat(Stream.of(first), rest.stream())
                .map(Letters::bytes)
                .toArray(byte[][]::new);
    }

    /** @throws UserError if anything could not be copied */
    Definitions read() throws IOException {
        try (SourceMasters masters = new SourceMasters(source, access)) {
            SourceAddress first = masters.ask().getFirst().address();
            try (RespClient client = first.open(access, TIMEOUT_MILLIS)) {
                List<Index> indexes = indexes(first, client);
                if (names == null && !indexes.isEmpty()) {
                    throw new UserError("the source has search indexes, and cannot list their aliases and spelling"
                            + " dictionaries: name all of them with --search-names A,B, or pass --search-names= if"
                            + " there are none. Nothing has changed");
                }
                List<byte[][]> named = new ArrayList<>();
                for (String name : names == null ? List.<String>of() : names) {
                    named.addAll(named(Letters.encode(name), client));
                }
                return new Definitions(indexes, named);
            }
        }
    }

    /** Returns the commands that create the alias and the dictionary with a name. */
    private List<byte[][]> named(String name, RespClient client) throws IOException {
        client.send(List.of(command(List.of(name), "FT.INFO"), command(List.of(name), "FT.DICTDUMP")));
        String index = text(entries(items(client.receive())).get("index_name"));
        RespReply terms = client.receive();
        List<byte[][]> commands = new ArrayList<>();
        if (!index.isEmpty() && !index.equals(name)) {
            commands.add(command(List.of(name, index), "FT.ALIASUPDATE"));
        }
        if (terms instanceof RespReply.Error(String line) && line.startsWith("NOPERM")) {
            throw new UserError(source.refusal(line).getMessage() + ". FT.DICTDUMP is needed for --search-names");
        } else if (!items(terms).isEmpty()) {
            commands.add(command(texts(terms), "FT.DICTADD", name));
        }
        if (commands.isEmpty()) {
            throw new UserError(
                    "the source has no alias or dictionary '" + Letters.decode(name) + "': correct --search-names");
        }
        return commands;
    }

    private static List<Index> indexes(SourceAddress master, RespClient client) throws IOException {
        client.send(RespClient.words("FT._LIST"));
        RespReply listed = client.receive();
        if (listed instanceof RespReply.Error(String line) && !line.startsWith("ERR unknown command")) {
            throw new UserError(master.refusal(line).getMessage() + ". FT._LIST is needed to find search indexes");
        }
        List<Index> indexes = new ArrayList<>();
        for (String name : texts(listed)) {
            client.send(Letters.bytes("FT.INFO"), Letters.bytes(name));
            RespReply info = client.receive();
            if (info instanceof RespReply.Error(String line)) {
                throw new UserError(master.refusal(line).getMessage() + ". FT.INFO is needed to copy search indexes");
            }
            try {
                indexes.add(withSynonyms(definition(name, info), master, client));
            } catch (SearchException e) {
                throw new UserError("the search index " + name + " cannot be copied: " + e.line()
                        + ". Drop it at the source with FT.DROPINDEX, and create it here after the migration");
            }
        }
        return indexes;
    }

    private static Index withSynonyms(IndexDefinition index, SourceAddress master, RespClient client)
            throws IOException {
        client.send(command(List.of(index.name()), "FT.SYNDUMP"));
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line)) {
            if (!NO_SYNONYMS.matcher(line).find()) {
                throw new UserError(
                        master.refusal(line).getMessage() + ". FT.SYNDUMP is needed to copy search indexes");
            }
            return new Index(index, Map.of());
        }
        Map<String, List<String>> groups = new LinkedHashMap<>();
        entries(items(reply))
                .forEach((term, names) -> texts(names)
                        .forEach(name -> groups.computeIfAbsent(name, _ -> new ArrayList<>())
                                .add(term)));
        return new Index(index, groups);
    }

    /** Creates the source's indexes at a target that accepts writes. An index that exists there is replaced. */
    void run(MigrationTarget target, Consumer<String> out) throws IOException {
        Definitions definitions = read();
        for (Index index : definitions.indexes) {
            String name = index.definition.name();
            List<byte[][]> commands = index.commands();
            try {
                if (texts(target.ask("FT._LIST")).contains(name)) {
                    commands.addFirst(command(List.of(name), "FT.DROPINDEX"));
                }
                var _ = target.all(commands);
            } catch (UserError e) {
                throw new UserError("all keys are copied, but the search index " + name + " is not: " + e.getMessage());
            }
            out.accept("index      " + name + " is being built");
        }
        if (!definitions.named.isEmpty()) {
            var _ = target.all(definitions.named);
            out.accept("index      " + definitions.named.size() + " aliases and dictionaries are copied");
        }
    }

    static IndexDefinition definition(String name, RespReply reply) {
        Map<String, RespReply> info = entries(items(reply));
        Map<String, RespReply> settings = entries(items(info.get("index_definition")));
        List<String> words = new ArrayList<>(List.of(name));
        words.addAll(options(settings, INDEX_OPTIONS));
        addCounted(words, "PREFIX", texts(settings.get("prefixes")));
        words.addAll(texts(info.get("index_options")));
        if (info.containsKey("stopwords_list")) {
            addCounted(words, "STOPWORDS", texts(info.get("stopwords_list")));
        }
        words.add("SCHEMA");
        items(info.get("attributes")).forEach(attribute -> addField(words, attribute));
        return new IndexDefinition(words);
    }

    /** An attribute is its identifier, name and type, and then its options as FT.CREATE takes them. */
    private static void addField(List<String> words, RespReply attribute) {
        List<String> given = texts(attribute);
        SearchException.require(given.size() >= 6, "FT.INFO has an unknown format");
        words.addAll(List.of(given.get(1), "AS", given.get(3), given.get(5)));
        List<String> rest = new ArrayList<>(given.subList(6, given.size()));
        if (given.get(5).equals("VECTOR")) {
            Map<String, RespReply> vector = entries(items(attribute));
            addCounted(words, text(vector.get("algorithm")), options(vector, VECTOR_OPTIONS));
            rest.retainAll(List.of("INDEXMISSING"));
        } else if (given.get(5).equals("GEOSHAPE")) {
            rest.remove("coord_system");
        } else if (rest.size() > 1
                && rest.getFirst().equals("SEPARATOR")
                && rest.get(1).isEmpty()) {
            rest.subList(0, 2).clear();
        }
        words.addAll(rest);
    }

    private static List<String> options(Map<String, RespReply> given, Map<String, String> known) {
        return given.keySet().stream()
                .filter(known::containsKey)
                .flatMap(name -> Stream.of(known.get(name), text(given.get(name))))
                .toList();
    }

    private static void addCounted(List<String> words, String option, List<String> values) {
        words.addAll(List.of(option, Integer.toString(values.size())));
        words.addAll(values);
    }

    private static Map<String, RespReply> entries(List<RespReply> items) {
        Map<String, RespReply> entries = new LinkedHashMap<>();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            entries.put(text(items.get(i)), items.get(i + 1));
        }
        return entries;
    }

    private static List<RespReply> items(@Nullable RespReply reply) {
        return reply instanceof RespReply.Array(List<RespReply> items) ? items : List.of();
    }

    private static List<String> texts(@Nullable RespReply reply) {
        return items(reply).stream().map(IndexCopy::text).toList();
    }

    private static String text(@Nullable RespReply reply) {
        return switch (reply) {
            case RespReply.Simple(String text) -> text;
            case RespReply.Bulk(byte[] bytes) -> Letters.of(bytes);
            case RespReply.Int(long number) -> Long.toString(number);
            case null, default -> "";
        };
    }
}
