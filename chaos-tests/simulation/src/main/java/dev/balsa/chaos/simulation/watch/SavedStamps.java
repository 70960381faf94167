package dev.balsa.chaos.simulation.watch;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The stamps that a replica has saved, by which its peers recognize an old copy of its directory. Immutable. */
public final class SavedStamps {
    private final Object contacts;

    public SavedStamps(Path replica) {
        try {
            Method read = Class.forName("dev.balsa.raft.jraft.Contacts").getDeclaredMethod("read", Path.class);
            read.setAccessible(true);
            contacts = read.invoke(null, replica);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether this replica, the member {@code self}, has seen a later state of a member than a copy of it. */
    public boolean recognize(String self, String member, SavedStamps copy) {
        Comparable<Object> seen = stamp("seen", member);
        Comparable<Object> presented = copy.stamp("own", self);
        return seen != null && presented != null && seen.compareTo(presented) > 0;
    }

    /** Returns whether the replica has a stamp for a peer. */
    public boolean haveOneFor(String peer) {
        return stamp("own", peer) != null;
    }

    @SuppressWarnings("unchecked") // The stamps are comparable with each other.
    private @Nullable Comparable<Object> stamp(String kind, String peer) {
        return ((Map<String, Comparable<Object>>) Fields.read(contacts, kind)).get(peer);
    }
}
