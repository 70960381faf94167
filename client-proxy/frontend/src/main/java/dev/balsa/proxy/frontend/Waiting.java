package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.KeyNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * A command in which a client is blocked. Immutable.
 *
 * @param args a private copy
 */
public record Waiting(CommandEntry entry, int database, Args args) {
    /** Adds the keys that it waits for, each with its database. */
    void addKeys(Set<List<Object>> to) {
        keys().forEach(name -> to.add(List.of(database, ByteBuffer.wrap(name))));
    }

    /** Returns whether the command has this key, in any database. */
    public boolean names(byte[] key) {
        return keys().stream().anyMatch(name -> Arrays.equals(name, key));
    }

    private List<byte[]> keys() {
        List<byte[]> names = new ArrayList<>();
        new KeyNames().addTo(names, entry, args);
        return names;
    }

    /** True if deleting the key also unblocks the command. */
    boolean endsWithoutKey() {
        return entry.name().equals("xreadgroup");
    }
}
