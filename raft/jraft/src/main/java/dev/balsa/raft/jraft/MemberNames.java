package dev.balsa.raft.jraft;

import dev.balsa.raft.RaftConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Turns the names by which Raft knows the members of a group into the addresses by which everybody else does, and back.
 * Thread-safe.
 */
final class MemberNames {
    private final AddressBook book;
    private final Set<String> configured;
    /** Address by id. */
    private final Map<String, String> addresses = new HashMap<>();
    private final String self;

    /**
     * @param config as it is configured, with today's address of this replica
     * @param ids of the configured addresses; may be empty
     */
    MemberNames(AddressBook book, RaftConfig config, Map<String, String> ids) {
        ids.forEach((address, id) -> addresses.put(id, address));
        this.book = book;
        this.configured = Set.copyOf(config.initialPeers());
        this.self = config.self();
    }

    /** Today's address of this replica. */
    String self() {
        return self;
    }

    /**
     * The address of a member as it is configured here: that may be the one it had before it moved, or the one it is
     * going to. Of one that is not configured, where it is.
     */
    String addressOf(String name) {
        String known = addresses.get(book.idOf(name));
        if (known != null) {
            return known;
        }
        String today = book.addressOf(name);
        return configured.contains(today) || !configured.contains(name) ? today : name;
    }

    /** Where a member is as far as anybody knows. */
    String placeOf(String name) {
        return book.addressOf(name);
    }

    /** Which of the members is at an address; a replica that is none has its address for a name. */
    String nameOf(String address, Collection<String> members) {
        for (String member : members) {
            if (addressOf(member).equals(address)) {
                return member;
            }
        }
        return address;
    }
}
