package dev.balsa.node.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The {@code maxmemory-policy}, which selects the keys to evict when memory is full. */
public enum EvictionPolicy {
    NOEVICTION(Choice.NONE, AccessPolicy.RECENCY),
    ALLKEYS_LRU(Choice.ALL, AccessPolicy.RECENCY),
    ALLKEYS_LFU(Choice.ALL, AccessPolicy.FREQUENCY),
    ALLKEYS_LRM(Choice.ALL, AccessPolicy.MODIFICATION),
    ALLKEYS_RANDOM(Choice.ALL, AccessPolicy.RECENCY),
    VOLATILE_LRU(Choice.WITH_DEADLINE, AccessPolicy.RECENCY),
    VOLATILE_LFU(Choice.WITH_DEADLINE, AccessPolicy.FREQUENCY),
    VOLATILE_LRM(Choice.WITH_DEADLINE, AccessPolicy.MODIFICATION),
    VOLATILE_RANDOM(Choice.WITH_DEADLINE, AccessPolicy.RECENCY),
    VOLATILE_TTL(Choice.WITH_DEADLINE, AccessPolicy.RECENCY);

    private enum Choice {
        NONE,
        ALL,
        WITH_DEADLINE
    }

    private final Choice choice;
    private final AccessPolicy access;

    EvictionPolicy(Choice choice, AccessPolicy access) {
        this.choice = choice;
        this.access = access;
    }

    /** The name in Redis, for example {@code allkeys-lru}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The policy with the given Redis name. */
    public static EvictionPolicy of(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** The Redis names of all policies. */
    public static List<String> texts() {
        List<String> texts = new ArrayList<>();
        for (EvictionPolicy policy : values()) {
            texts.add(policy.text());
        }
        return texts;
    }

    public boolean evicts() {
        return choice != Choice.NONE;
    }

    /** True if only keys with their own TTL may be evicted. */
    public boolean onlyWithExpiry() {
        return choice == Choice.WITH_DEADLINE;
    }

    public boolean isRandom() {
        return this == ALLKEYS_RANDOM || this == VOLATILE_RANDOM;
    }

    /** The access statistics that the policy needs. */
    public AccessPolicy access() {
        return access;
    }

    /** The eviction score of a live key; the key with the highest score is evicted first. */
    public long score(Database database, long ref) {
        return switch (this) {
            case ALLKEYS_LRU, VOLATILE_LRU, ALLKEYS_LRM, VOLATILE_LRM -> database.idleSeconds(ref);
            case ALLKEYS_LFU, VOLATILE_LFU -> -database.frequency(ref);
            case VOLATILE_TTL -> -database.expireAtMillis(ref);
            case NOEVICTION, ALLKEYS_RANDOM, VOLATILE_RANDOM -> 0;
        };
    }
}
