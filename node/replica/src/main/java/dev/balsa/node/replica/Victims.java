package dev.balsa.node.replica;

import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.EvictionPool.Victim;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the keys to evict, and tracks them until their eviction is applied. The scores of different policies cannot
 * be compared, so each database with a policy of its own has an {@link EvictionPool}, and the others share one.
 * Databases whose policy does not evict belong to no pool. Owned by the group's loop.
 */
final class Victims {
    private final LongSupplier random;
    private final Set<KeyName> leaving = new HashSet<>();
    private final CountByDatabase leavingBytes = new CountByDatabase();
    private final List<Tenant> tenants = new ArrayList<>();
    private final Map<Integer, Tenant> ofDatabase = new TreeMap<>();
    private int samples;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Tenant(int[] databases, EvictionPolicy policy, EvictionPool pool) {}

    Victims(LongSupplier random) {
        this.random = random;
    }

    /** Applies new settings, which discards the candidates that have been sampled. */
    void settings(EvictionSettings settings, int databases) {
        samples = settings.samples();
        tenants.clear();
        ofDatabase.clear();
        for (DatabaseLimit row : settings.databases().values()) {
            if (row.policy().evicts() && row.database() < databases) {
                ofDatabase.put(row.database(), add(new int[] {row.database()}, row.policy()));
            }
        }
        if (settings.policy().evicts()) {
            IntStream others = IntStream.range(0, databases)
                    .filter(database -> !settings.databases().containsKey(database));
            var _ = add(others.toArray(), settings.policy());
        }
    }

    private Tenant add(int[] databases, EvictionPolicy policy) {
        tenants.add(new Tenant(databases, policy, new EvictionPool(random, leaving)));
        return tenants.getLast();
    }

    /** Returns a key of the largest tenant that has one to evict, or null. */
    @Nullable
    Victim next(Keyspace keyspace) {
        if (tenants.size() > 1) {
            tenants.sort(Comparator.comparingLong(tenant -> -stayingBytes(keyspace, tenant)));
        }
        for (Tenant tenant : tenants) {
            Victim victim = next(keyspace, tenant);
            if (victim != null) {
                return victim;
            }
        }
        return null;
    }

    /** Returns a key of a database that has a policy of its own, or null. */
    @Nullable
    Victim next(Keyspace keyspace, int database) {
        Tenant tenant = ofDatabase.get(database);
        return tenant == null ? null : next(keyspace, tenant);
    }

    private @Nullable Victim next(Keyspace keyspace, Tenant tenant) {
        Victim victim = tenant.pool.next(keyspace, tenant.databases, tenant.policy, samples);
        if (victim != null) {
            leavingBytes.add(victim.name().database(), victim.bytes());
        }
        return victim;
    }

    private long stayingBytes(Keyspace keyspace, Tenant tenant) {
        return Arrays.stream(tenant.databases)
                .mapToLong(database -> keyspace.database(database).usedBytes() - leavingBytes.of(database))
                .sum();
    }

    /** Called when the eviction of a key has been applied or has failed. */
    void gone(Victim victim) {
        leaving.remove(victim.name());
        leavingBytes.add(victim.name().database(), -victim.bytes());
    }

    /** Returns the memory that the evictions in flight will free. */
    long leavingBytes() {
        return leavingBytes.total();
    }

    long leavingBytes(int database) {
        return leavingBytes.of(database);
    }
}
