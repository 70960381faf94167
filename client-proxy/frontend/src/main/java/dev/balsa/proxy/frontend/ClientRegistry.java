package dev.balsa.proxy.frontend;

import java.security.SecureRandom;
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
    private static final int CLOSE_MAX_MILLIS = 1_000;
    private static final int CLOSE_POLL_MILLIS = 5;

    private final ConcurrentHashMap<Long, Client> clients = new ConcurrentHashMap<>();
    private final long base;
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger blocked = new AtomicInteger();

    /** @param clustered whether the IDs must differ from those of other processes; they stay below 2^53 */
    ClientRegistry(boolean clustered) {
        base = clustered ? new SecureRandom().nextLong(1, 1 << 20) << 32 : 0;
        lastId.set(base);
    }

    public int count() {
        return count.get();
    }

    /** Number of clients in a blocking command. */
    public int blocked() {
        return blocked.get();
    }

    public void blocked(int more) {
        blocked.addAndGet(more);
    }

    /**
     * Number of keys that clients wait for in blocking commands.
     *
     * @param gone count only keys whose deletion also unblocks the client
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

    /** Applies {@code make} to a connection's {@code host:port} and name. Returns null if it is closed. */
    public <T> @Nullable T describe(long id, BiFunction<String, String, T> make) {
        Client client = clients.get(id);
        return client == null
                ? null
                : make.apply(client.peer().address(), client.session().name());
    }

    /**
     * Closes all connections, and waits briefly until they have ended. Call it before the event loops are shut down:
     * they terminate in any order, and a connection that ends submits tasks to other loops. Must not be called on an
     * event loop.
     */
    public void closeAll() {
        clients.values().forEach(Client::kill);
        try {
            for (int waited = 0; !clients.isEmpty() && waited < CLOSE_MAX_MILLIS; waited += CLOSE_POLL_MILLIS) {
                Thread.sleep(CLOSE_POLL_MILLIS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes connections for a graceful shutdown: those of clients between two replies, those of other frontends once
     * they are idle. Call repeatedly until {@link #count} is 0.
     */
    public void takeLeave() {
        clients.values().forEach(Client::takeLeave);
    }

    /** Admits a connection if there are fewer than {@code max}. */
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

    /** Returns the clients in any order, without the links of other processes. */
    public List<Client> applications() {
        return clients.values().stream()
                .filter(client -> !client.session().isFrontend())
                .toList();
    }

    /** Returns whether an ID is of the kind that another process of the cluster assigns. */
    public boolean isForeign(long id) {
        return base != 0 && id >> 32 > 0 && (id < base || id > lastId.get());
    }

    /** Returns the matching clients, sorted by ID. */
    public List<Client> select(Predicate<Client> matches) {
        return clients.values().stream()
                .filter(matches)
                .sorted(Comparator.comparingLong(Client::id))
                .toList();
    }
}
