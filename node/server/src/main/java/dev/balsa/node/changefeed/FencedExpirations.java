package dev.balsa.node.changefeed;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.export.Effects;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * While slots are fenced, their keys expire in two groups, and the target may already serve them and extend a TTL. The
 * handover time divides the work: the target imports no key that expires up to it and reports all later expirations.
 * The source learns that time only with the outcome, so it defers its reports:
 *
 *     KEPT          the expirations that have happened since the fence
 *     GIVEN time    the keys and fields that expire up to that time, even if the source's own time is behind
 */

/** The expirations in the fenced slots of a source group. Owned by the group's loop. */
final class FencedExpirations {
    /** The longest time from the fence to the handover, including clock skew, that does not cause a gap. */
    private static final long HORIZON_MILLIS = 30_000;

    private static final int PAGE = 1024;
    private static final long NEVER = Long.MAX_VALUE;

    private final SlotStates.Outgoing batch;
    private final boolean sawFence;
    private final long horizonMillis;
    /** What has expired since the fence. */
    private final List<Expiration> deferred = new ArrayList<>();
    /** What was due to expire by the horizon when the slots were fenced. */
    private final List<Expiration> scheduled = new ArrayList<>();

    /** @param field null if the whole key expires */
    @SuppressWarnings("ArrayRecordComponent") // The arrays are compared by ORDER.
    private record Expiration(int database, byte[] key, byte @Nullable [] field, long millis) {
        /** Independent of the order of hash tables, so that all replicas agree. A key precedes its fields. */
        static final Comparator<Expiration> ORDER = Comparator.comparingInt(Expiration::database)
                .thenComparing(Expiration::key, Arrays::compare)
                .thenComparing(one -> one.field != null);

        boolean hasKeyOf(Expiration other) {
            return database == other.database && Arrays.equals(key, other.key);
        }
    }

    private FencedExpirations(SlotStates.Outgoing batch, boolean sawFence, long horizonMillis) {
        this.batch = batch;
        this.sawFence = sawFence;
        this.horizonMillis = horizonMillis;
    }

    /** For a feed that starts after the fence, and has therefore missed expirations. */
    static FencedExpirations unknown(SlotStates.Outgoing batch) {
        return new FencedExpirations(batch, false, 0);
    }

    /** Notes the expiry times in slots that have just been fenced. */
    static FencedExpirations of(SlotStates.Outgoing batch, Keyspace keyspace) {
        FencedExpirations made = new FencedExpirations(batch, true, keyspace.logMillis() + HORIZON_MILLIS);
        for (int i = 0; i < keyspace.databases() && keyspace.nextExpiryMillis() <= made.horizonMillis; i++) {
            made.schedule(i, keyspace.database(i));
        }
        return made;
    }

    private void schedule(int index, Database database) {
        if (database.sizeWithExpiry() + database.sizeWithFieldExpiry() > 0) {
            batch.slots().stream().forEach(slot -> {
                for (long at = 0; at >= 0; ) {
                    at = database.readSlot(slot, at, PAGE, ref -> schedule(index, database, ref));
                }
            });
        }
    }

    private void schedule(int index, Database database, long ref) {
        long millis = database.expireAtMillis(ref) == 0 ? NEVER : database.expireAtMillis(ref);
        Hashes hashes = database.hashes();
        List<byte[]> fields = database.type(ref) == ValueType.HASH ? hashes.namesWithExpiry(ref) : List.of();
        if (millis > horizonMillis && fields.isEmpty()) {
            return;
        }
        byte[] key = database.key(ref);
        long lastField = fields.isEmpty() || fields.size() < hashes.size(ref) ? NEVER : 0;
        for (byte[] field : fields) {
            long fieldMillis = hashes.find(ref, field, 0, field.length) ? hashes.expireAt() : NEVER;
            lastField = Math.max(lastField, fieldMillis);
            schedule(new Expiration(index, key, field, fieldMillis));
        }
        schedule(new Expiration(index, key, null, Math.min(millis, lastField)));
    }

    private void schedule(Expiration expiration) {
        if (expiration.millis <= horizonMillis) {
            scheduled.add(expiration);
        }
    }

    SlotStates.Outgoing batch() {
        return batch;
    }

    /** Defers the expiration of some fields or, with none, of a key. Returns false if its slot is not fenced. */
    boolean tryDefer(int database, byte[] key, List<byte[]> fields) {
        if (!batch.slots().get(Slots.slot(key, 0, key.length))) {
            return false;
        }
        if (fields.isEmpty()) {
            deferred.add(new Expiration(database, key, null, 0));
        }
        fields.forEach(field -> deferred.add(new Expiration(database, key, field, 0)));
        return true;
    }

    /** Reports the deferred expirations, because the slots stay. Returns false if some are unknown. */
    boolean reportAll(Effects out) {
        report(deferred.stream(), out);
        return sawFence;
    }

    /** Reports the expirations up to the handover time. Returns false if some are unknown. */
    boolean reportUntil(long millis, Effects out) {
        report(scheduled.stream().filter(one -> one.millis <= millis), out);
        return sawFence && millis <= horizonMillis;
    }

    private static void report(Stream<Expiration> expirations, Effects out) {
        List<Expiration> sorted = expirations.sorted(Expiration.ORDER).toList();
        for (int from = 0, to = 0; from < sorted.size(); from = to) {
            Expiration first = sorted.get(from);
            while (to < sorted.size() && sorted.get(to).hasKeyOf(first)) {
                to++;
            }
            if (first.field == null) {
                out.removed(first.database, first.key);
            } else {
                out.fieldsExpired(
                        first.database,
                        first.key,
                        sorted.subList(from, to).stream()
                                .map(one -> Objects.requireNonNull(one.field))
                                .toList());
            }
        }
    }
}
