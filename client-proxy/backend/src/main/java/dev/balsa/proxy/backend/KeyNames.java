package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Extracts the key names of a request. Reusable; owned by one thread. */
public final class KeyNames {
    private final Keys keys = new Keys();

    /** Adds copies of the keys; none if the arguments are invalid for the command. */
    public void addTo(List<byte[]> names, CommandEntry entry, Args args) {
        keys.find(entry.spec(), args);
        for (int i = 0; i < keys.count(); i++) {
            names.add(args.copy(keys.get(i)));
        }
    }
}
