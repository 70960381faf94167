package dev.balsa.raft.jraft;

import dev.balsa.raft.RaftConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Translates between the names of a group's members, which Raft uses, and their addresses, which all other code uses.
 * Thread-safe.
 */
final class MemberNames {
    private final AddressBook book;
    private final Set<String> configured;
    /** Address by id. */
    private final Map<String, String> addresses = new HashMap<>();

    private final String self;

    /**
     * @param config the original configuration, with this replica's current address
     * @param ids the member ids by configured address; may be empty
     */
    MemberNames(AddressBook book, RaftConfig config, Map<String, String> ids) {
        ids.forEach((address, id) -> addresses.put(id, address));
        this.book = book;
        this.configured = Set.copyOf(config.initialPeers());
        this.self = config.self();
    }

    /** The current address of this replica. */
    String self() {
        return self;
    }

    /**
     * Returns a member's address as configured on this node, which may be its address before or after a move. For a
     * member that is not configured, returns its current address.
     */
    String addressOf(String name) {
        String known = addresses.get(book.idOf(name));
        if (known != null) {
            return known;
        }
        String today = book.addressOf(name);
        return configured.contains(today) || !configured.contains(name) ? today : name;
    }

    /** Returns the last known actual address of a member. */
    String placeOf(String name) {
        return book.addressOf(name);
    }

    /** Returns the name of the member at an address. The name of a non-member is its address. */
    String nameOf(String address, Collection<String> members) {
        for (String member : members) {
            if (addressOf(member).equals(address)) {
                return member;
            }
        }
        return address;
    }
}
