package dev.balsa.proto.search;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The index definitions and the aliases of a cluster. The metadata group holds the original, and the other groups hold
 * copies. Its stored form is the commands that create it. Immutable.
 */
public final class Catalog {
    public static final Catalog EMPTY = new Catalog(new TreeMap<>(), new TreeMap<>());
    /** The group that holds the original. */
    public static final int GROUP = 0;

    private static final int MAX_BYTES = 4 << 20;

    private final SortedMap<String, IndexDefinition> indexes;
    private final SortedMap<String, String> aliases;
    private final byte[] bytes;
    private final String checksum;

    private Catalog(SortedMap<String, IndexDefinition> indexes, SortedMap<String, String> aliases) {
        this.indexes = indexes;
        this.aliases = aliases;
        RespWriter out = new RespWriter(256);
        for (List<String> command : commands()) {
            out.array(command.size());
            command.forEach(word -> out.bulk(Letters.bytes(word)));
        }
        bytes = out.copy();
        SearchException.require(
                bytes.length <= MAX_BYTES, "ERR the definitions of all indexes can have " + (MAX_BYTES >> 20) + " MB");
        checksum = UUID.nameUUIDFromBytes(bytes).toString();
    }

    /** Reads what {@link #toBytes} has returned. */
    public static Catalog of(byte[] bytes) {
        SortedMap<String, IndexDefinition> indexes = new TreeMap<>();
        SortedMap<String, String> aliases = new TreeMap<>();
        Args args = new Args();
        for (int at = 0, length; at < bytes.length; at += length) {
            length = RespArrays.decode(bytes, at, bytes.length, args);
            SearchException.require(length > 0 && args.count() > 2, "ERR malformed index definitions");
            if (args.is(0, "FT.CREATE")) {
                indexes.put(args.text(1), new IndexDefinition(Words.of(args, 1)));
            } else {
                SearchException.require(indexes.containsKey(args.text(2)), "ERR malformed index definitions");
                aliases.put(args.text(1), args.text(2));
            }
        }
        return new Catalog(indexes, aliases);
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
        indexes.values()
                .forEach(index -> commands.add(Stream.concat(Stream.of("FT.CREATE"), index.words().stream())
                        .toList()));
        aliases.forEach((alias, index) -> commands.add(List.of("FT.ALIASADD", alias, index)));
        return commands;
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
        return new Catalog(changed, aliases);
    }

    public Catalog drop(String name) {
        String dropped = index(name).name();
        SortedMap<String, IndexDefinition> keptIndexes = new TreeMap<>(indexes);
        keptIndexes.remove(dropped);
        SortedMap<String, String> keptAliases = new TreeMap<>(aliases);
        keptAliases.values().removeIf(dropped::equals);
        return new Catalog(keptIndexes, keptAliases);
    }

    /** @param replaces whether the alias may exist already */
    public Catalog alias(String alias, String index, boolean replaces) {
        SearchException.require(indexes.containsKey(index), "Unknown index name (or name is an alias itself)");
        SearchException.require(!indexes.containsKey(alias), "Alias conflicts with an existing index name");
        SearchException.require(replaces || !aliases.containsKey(alias), "Alias already exists");
        SortedMap<String, String> changed = new TreeMap<>(aliases);
        changed.put(alias, index);
        return new Catalog(indexes, changed);
    }

    public Catalog unalias(String alias) {
        SortedMap<String, String> changed = new TreeMap<>(aliases);
        SearchException.require(changed.remove(alias) != null, "Alias does not exist");
        return new Catalog(indexes, changed);
    }
}
