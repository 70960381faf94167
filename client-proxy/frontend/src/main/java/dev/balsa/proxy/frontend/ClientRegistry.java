package dev.balsa.proxy.frontend;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The client connections of a process, on all its loops and ports. Thread-safe. */
public final class ClientRegistry {
    private final ConcurrentHashMap<Long, Client> clients = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger blocked = new AtomicInteger();

    ClientRegistry() {}

    /** Number of connections. */
    public int count() {
        return count.get();
    }

    /** Number of those that wait in a blocking command. */
    public int blocked() {
        return blocked.get();
    }

    /** So many more, or fewer, wait in a blocking command. */
    public void blocked(int more) {
        blocked.addAndGet(more);
    }

    /**
     * Number of keys that clients wait for in blocking commands.
     *
     * @param gone only those whose end ends the waiting, too
     */
    public int blockingKeys(boolean gone) {
        if (blocked() == 0) {
            return 0;
        }
        Set<List<Object>> keys = new HashSet<>();
        for (Client client : clients.values()) {
            Waiting waiting = client.waiting();
            if (waiting != null && (!gone || waiting.endsWithoutKey())) {
                waiting.addKeys(keys);
            }
        }
        return keys.size();
    }

    /** The lines of CLIENT LIST, by id. */
    public String list() {
        StringBuilder text = new StringBuilder();
        for (Client client : select(_ -> true)) {
            text.append(client.info());
        }
        return text.toString();
    }

    /** Makes something of a connection's address {@code host:port} and name; null if it is gone. */
    public <T> @Nullable T describe(long id, BiFunction<String, String, T> make) {
        Client client = clients.get(id);
        return client == null ? null : make.apply(client.peer().address(), client.session().name());
    }

    /** Closes every connection. */
    public void closeAll() {
        clients.values().forEach(Client::kill);
    }

    /**
     * The process is about to end: connections close between two replies, those of other frontends when they send no
     * more requests. To be called again until {@link #count} is 0.
     */
    public void takeLeave() {
        clients.values().forEach(Client::takeLeave);
    }

    /** Takes a place if there are fewer than {@code max}. */
    public boolean enter(int max) {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            return false;
        }
        return true;
    }

    public void leave() {
        count.decrementAndGet();
    }

    public long nextId() {
        return lastId.incrementAndGet();
    }

    public void add(Client client) {
        clients.put(client.id(), client);
    }

    public void remove(Client client) {
        clients.remove(client.id());
    }

    public @Nullable Client find(long id) {
        return clients.get(id);
    }

    /** Those that match, by id. */
    public List<Client> select(Predicate<Client> matches) {
        List<Client> found = new ArrayList<>();
        for (Client client : clients.values()) {
            if (matches.test(client)) {
                found.add(client);
            }
        }
        found.sort(Comparator.comparingLong(Client::id));
        return found;
    }
}
