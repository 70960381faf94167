package dev.balsa.proto.search;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The index definitions, aliases, synonyms and dictionaries of a cluster. The metadata group holds the original, and the other groups hold
 * copies. Its stored form is the commands that create it. Immutable.
 */
public final class Catalog {
    public static final Catalog EMPTY =
            new Catalog(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), Vocabulary.EMPTY);
    /** The group that holds the original. */
    public static final int GROUP = 0;

    private static final int MAX_BYTES = 4 << 20;

    private final SortedMap<String, IndexDefinition> indexes;
    private final SortedMap<String, String> aliases;
    private final SortedMap<String, Vocabulary> synonyms;
    private final Vocabulary dictionaries;
    private final byte[] bytes;
    private final String checksum;

    private Catalog(
            SortedMap<String, IndexDefinition> indexes,
            SortedMap<String, String> aliases,
            SortedMap<String, Vocabulary> synonyms,
            Vocabulary dictionaries) {
        this.synonyms = synonyms;
        this.dictionaries = dictionaries;
        this.indexes = indexes;
        this.aliases = aliases;
        RespWriter out = new RespWriter(256);
        for (List<String> command : commands()) {
            out.array(command.size());
            command.forEach(word -> out.bulk(Letters.bytes(word)));
        }
        bytes = out.copy();
        SearchException.requireWithin(
                bytes.length <= MAX_BYTES,
                "ERR the definitions, synonyms and dictionaries of all indexes can have " + (MAX_BYTES >> 20) + " MB");
        checksum = UUID.nameUUIDFromBytes(bytes).toString();
    }

    /** Reads what {@link #toBytes} has returned. */
    public static Catalog of(byte[] bytes) {
        SortedMap<String, IndexDefinition> indexes = new TreeMap<>();
        SortedMap<String, String> aliases = new TreeMap<>();
        SortedMap<String, Vocabulary> synonyms = new TreeMap<>();
        Vocabulary dictionaries = new Vocabulary(new TreeMap<>());
        Args args = new Args();
        for (int at = 0, length; at < bytes.length; at += length) {
            length = RespArrays.decode(bytes, at, bytes.length, args);
            SearchException.require(length > 0 && args.count() > 2, "ERR malformed index definitions");
            if (args.is(0, "FT.CREATE")) {
                indexes.put(args.text(1), new IndexDefinition(Words.of(args, 1)));
            } else if (args.is(0, "FT.SYNUPDATE")) {
                // The terms follow SKIPINITIALSCAN, so that the first one is never taken for that option.
                synonyms.computeIfAbsent(args.text(1), _ -> new Vocabulary(new TreeMap<>()))
                        .sets()
                        .put(args.text(2), new TreeSet<>(Words.of(args, 4)));
            } else if (args.is(0, "FT.DICTADD")) {
                dictionaries.sets().put(args.text(1), new TreeSet<>(Words.of(args, 2)));
            } else {
                SearchException.require(indexes.containsKey(args.text(2)), "ERR malformed index definitions");
                aliases.put(args.text(1), args.text(2));
            }
        }
        return new Catalog(indexes, aliases, synonyms, dictionaries);
    }

    /** Returns the stored form, which must not be modified. It is empty for an empty catalog. */
    public byte[] toBytes() {
        return bytes;
    }

    /** Returns a text that is equal for equal catalogs only. */
    public String checksum() {
        return checksum;
    }

    /** Returns the commands that create the catalog. */
    public List<List<String>> commands() {
        List<List<String>> commands = new ArrayList<>();
        indexes.values().forEach(index -> commands.add(command(index.words(), "FT.CREATE")));
        aliases.forEach((alias, index) -> commands.add(List.of("FT.ALIASADD", alias, index)));
        synonyms.forEach((index, groups) -> groups.sets()
                .forEach((group, terms) ->
                        commands.add(command(terms, "FT.SYNUPDATE", index, group, "SKIPINITIALSCAN"))));
        dictionaries.sets().forEach((name, terms) -> commands.add(command(terms, "FT.DICTADD", name)));
        return commands;
    }

    private static List<String> command(Collection<String> last, String... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }

    public Vocabulary dictionaries() {
        return dictionaries;
    }

    public Catalog withDictionaries(Vocabulary changed) {
        return new Catalog(indexes, aliases, synonyms, changed);
    }

    /** Returns the synonym groups of the index with a name or an alias. */
    public Vocabulary synonyms(String name) {
        return synonyms.getOrDefault(index(name).name(), Vocabulary.EMPTY);
    }

    /** Adds terms to a synonym group. */
    public Catalog withSynonyms(String name, String group, List<String> terms) {
        SortedMap<String, Vocabulary> changed = new TreeMap<>(synonyms);
        changed.put(
                index(name).name(),
                synonyms(name).plus(group, terms.stream().map(Letters::lower).toList()));
        return new Catalog(indexes, aliases, changed, dictionaries);
    }

    public Collection<IndexDefinition> indexes() {
        return indexes.values();
    }

    public boolean has(String nameOrAlias) {
        return indexes.containsKey(nameOrAlias) || aliases.containsKey(nameOrAlias);
    }

    /** Returns the index with a name or an alias. */
    public IndexDefinition index(String name) {
        IndexDefinition index = indexes.get(aliases.getOrDefault(name, name));
        if (index == null) {
            throw new SearchException(SearchException.UNKNOWN_INDEX);
        }
        return index;
    }

    /** Returns the key prefixes of all indexes that an FT command would read or change. */
    public List<String> prefixesUsedBy(Args command) {
        if (command.is(0, "FT.CREATE")) {
            return new IndexDefinition(Words.of(command, 1)).prefixes();
        }
        if (command.text(0).regionMatches(true, 0, "FT.DICT", 0, "FT.DICT".length())) {
            return List.of();
        }
        // An alias command concerns both the index that has the alias and the one that gets it.
        int names = command.is(0, "FT.ALIASADD") || command.is(0, "FT.ALIASUPDATE") ? 2 : 1;
        return Words.of(command, 1).stream()
                .limit(names)
                .filter(this::has)
                .flatMap(name -> index(name).prefixes().stream())
                .toList();
    }

    public Catalog create(IndexDefinition index) {
        SearchException.require(!has(index.name()), "Index already exists");
        return with(index);
    }

    /** Adds an index, or replaces the one with its name. */
    public Catalog with(IndexDefinition index) {
        SortedMap<String, IndexDefinition> changed = new TreeMap<>(indexes);
        changed.put(index.name(), index);
        return new Catalog(changed, aliases, synonyms, dictionaries);
    }

    public Catalog drop(String name) {
        String dropped = index(name).name();
        SortedMap<String, IndexDefinition> keptIndexes = new TreeMap<>(indexes);
        keptIndexes.remove(dropped);
        SortedMap<String, String> keptAliases = new TreeMap<>(aliases);
        keptAliases.values().removeIf(dropped::equals);
        SortedMap<String, Vocabulary> keptSynonyms = new TreeMap<>(synonyms);
        keptSynonyms.remove(dropped);
        return new Catalog(keptIndexes, keptAliases, keptSynonyms, dictionaries);
    }

    /** @param replaces whether the alias may exist already */
    public Catalog alias(String alias, String index, boolean replaces) {
        SearchException.require(indexes.containsKey(index), "Unknown index name (or name is an alias itself)");
        SearchException.require(!indexes.containsKey(alias), "Alias conflicts with an existing index name");
        SearchException.require(replaces || !aliases.containsKey(alias), "Alias already exists");
        SortedMap<String, String> changed = new TreeMap<>(aliases);
        changed.put(alias, index);
        return new Catalog(indexes, changed, synonyms, dictionaries);
    }

    public Catalog unalias(String alias) {
        SortedMap<String, String> changed = new TreeMap<>(aliases);
        SearchException.require(changed.remove(alias) != null, "Alias does not exist");
        return new Catalog(indexes, changed, synonyms, dictionaries);
    }
}
