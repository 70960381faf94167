package dev.balsa.node.replica;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.node.engine.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/*
 * Approximate LRU, LFU and TTL eviction, which avoids keeping all keys ordered by idle time.
 *
 * The algorithm is Redis' eviction pool (evict.c, since 3.0): sample a few random keys at a time, and keep the best
 * candidates seen so far. With five samples and a pool of sixteen, the evicted key is nearly always in the oldest
 * tenth.
 *
 *     samples ──► candidates, worst first, at most 16 ──► the last one whose score still holds ──► evicted
 *
 * Unlike in Redis, a chosen key remains until its EVICT command is applied. Until then it is marked as leaving and is
 * not chosen again.
 */

/** Picks keys to evict. Owned by the group's loop, on the leader. */
final class EvictionPool {
    private static final int KEPT = 16;
    /** The number of sampling rounds without a result after which the search gives up. */
    private static final int ROUNDS = 8;

    private final LongSupplier random;
    private final List<Candidate> candidates = new ArrayList<>(KEPT + 1);
    private final Set<KeyName> leaving;

    /**
     * A key to evict.
     *
     * @param bytes the approximate memory that evicting it frees
     */
    record Victim(KeyName name, long bytes) {}

    private record Candidate(KeyName name, long score) {}

    /** @param leaving the keys whose eviction is in flight; the caller removes them */
    EvictionPool(LongSupplier random, Set<KeyName> leaving) {
        this.random = random;
        this.leaving = leaving;
    }

    /** Returns the best sampled key to evict and marks it as leaving, or returns null if none was found. */
    @Nullable
    Victim next(Keyspace keyspace, int[] databases, EvictionPolicy policy, int samples) {
        for (int round = 0; round < ROUNDS; round++) {
            for (int i : databases) {
                if (keyspace.database(i).size() > 0) {
                    sample(keyspace.database(i), i, policy, samples);
                }
            }
            Victim victim = best(keyspace, policy);
            if (victim != null) {
                leaving.add(victim.name);
                return victim;
            }
        }
        return null;
    }

    private void sample(Database database, int index, EvictionPolicy policy, int samples) {
        for (int k = 0; k < samples; k++) {
            long seed = random.getAsLong();
            long ref = policy.onlyWithExpiry() ? database.randomWithExpiry(seed) : database.random(seed);
            if (ref == Keyspace.MISSING || policy.onlyWithExpiry() && database.expireAtMillis(ref) == 0) {
                continue;
            }
            KeyName name = new KeyName(index, database.key(ref));
            if (!leaving.contains(name)) {
                keep(new Candidate(name, policy.score(database, ref)));
            }
        }
    }

    private void keep(Candidate found) {
        candidates.removeIf(candidate -> candidate.name.equals(found.name));
        int at = 0;
        while (at < candidates.size() && candidates.get(at).score < found.score) {
            at++;
        }
        candidates.add(at, found);
        if (candidates.size() > KEPT) {
            candidates.removeFirst();
        }
    }

    private @Nullable Victim best(Keyspace keyspace, EvictionPolicy policy) {
        while (!candidates.isEmpty()) {
            Candidate candidate = candidates.removeLast();
            byte[] key = candidate.name.key();
            Database database = keyspace.database(candidate.name.database());
            long ref = database.findKey(key, 0, key.length);
            boolean stays = ref == Keyspace.MISSING
                    || policy.onlyWithExpiry() && database.expireAtMillis(ref) == 0
                    || leaving.contains(candidate.name);
            if (stays) {
                continue;
            }
            if (policy.score(database, ref) < candidate.score) {
                // The key was accessed after it was sampled.
                continue;
            }
            if (policy.isRandom()) {
                candidates.clear();
            }
            return new Victim(candidate.name, database.memoryBytes(ref));
        }
        return null;
    }
}
