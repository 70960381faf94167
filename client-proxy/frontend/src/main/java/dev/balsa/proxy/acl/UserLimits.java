package dev.balsa.proxy.acl;

import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Kind;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The rows of {@code user-limits}, which this process enforces for its own clients. Thread-safe. */
public final class UserLimits {
    public static final String DIRECTIVE = "user-limits";
    public static final String TOO_MANY_CLIENTS = "ERR max number of clients reached for this user ('user-limits')";

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private volatile Map<String, Quota> quotas = Map.of();

    /** The limits of one user, and how often they have applied. */
    public static final class Quota {
        private final String user;
        private final LongAdder commands = new LongAdder();
        private final LongAdder delayed = new LongAdder();
        private final LongAdder rejected = new LongAdder();

        /** The time of the next command if all earlier ones had come at the allowed rate. */
        private final AtomicLong nextNanos = new AtomicLong(System.nanoTime() - SECOND_NANOS);

        private volatile int connectionsMax;
        private volatile long intervalNanos;

        private Quota(String user) {
            this.user = user;
        }

        /**
         * Reserves the next command, and returns the time at which it may run. This is the generic cell rate algorithm
         * (GCRA), with a burst of one second's commands.
         */
        public long reserve(long nowNanos) {
            commands.increment();
            long interval = intervalNanos;
            if (interval == 0) {
                return nowNanos;
            }
            long earliest = nowNanos - SECOND_NANOS;
            long at = nextNanos.updateAndGet(next -> (next - earliest < 0 ? earliest : next) + interval);
            if (at - nowNanos > 0) {
                delayed.increment();
            }
            return at;
        }

        public String user() {
            return user;
        }

        public long commands() {
            return commands.sum();
        }

        public long delayedCommands() {
            return delayed.sum();
        }

        public long rejectedLogins() {
            return rejected.sum();
        }
    }

    /** Applies a value of the directive that has been checked. Users that remain keep their statistics. */
    public synchronized void set(String value) {
        Map<String, Quota> next = new LinkedHashMap<>();
        for (List<String> row : Kind.Table.rows(value, 3)) {
            // User names are bytes.
            String user = new String(ConfigText.bytes(row.getFirst()), StandardCharsets.ISO_8859_1);
            Quota quota = Objects.requireNonNullElseGet(quotas.get(user), () -> new Quota(user));
            long rate = Long.parseLong(row.getLast());
            long interval = rate == 0 ? 0 : Math.ceilDiv(SECOND_NANOS, rate);
            quota.connectionsMax = Integer.parseInt(row.get(1));
            if (interval != quota.intervalNanos) {
                quota.intervalNanos = interval;
                quota.nextNanos.set(System.nanoTime() - SECOND_NANOS);
            }
            next.put(user, quota);
        }
        quotas = next;
    }

    /** Returns the limits of an account, or null if it has none. */
    public @Nullable Quota of(Account account) {
        Map<String, Quota> now = quotas;
        return now.isEmpty() ? null : now.get(account.name());
    }

    /** Counts a connection for an account, unless that would exceed its limit. */
    public boolean tryConnect(Account account) {
        Quota quota = of(account);
        int count = account.connected(1);
        if (quota == null || quota.connectionsMax == 0 || count <= quota.connectionsMax) {
            return true;
        }
        var _ = account.connected(-1);
        quota.rejected.increment();
        return false;
    }

    public List<Quota> all() {
        return List.copyOf(quotas.values());
    }
}
