package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.testkit.Nightly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/**
 * Redisson's script-based locks while the leader is killed: the number of holders never exceeds the limit, and clients
 * keep making progress. A semaphore without leases is exempt from progress, because a permit leaks if the connection
 * closes before the reply arrives.
 */
@Nightly
class LocksTest {
    private static final int CLIENTS = 3;
    private static final int THREADS = 3;
    private static final long RUN_MILLIS = 8000;
    /** Longer than a leader change, so that a lock does not expire under its holder. */
    private static final long LEASE_MILLIS = 4000;

    private static final long WAIT_MILLIS = 1000;
    /** Redisson's timeout for the reply to a command whose connection was closed. */
    private static final int TIMEOUT_MILLIS = 1500;
    /** The proxy closes no connection, and each timeout would leak a permit of the semaphore without leases. */
    private static final int PROXY_TIMEOUT_MILLIS = 30_000;

    private static final int PERMITS = 2;
    private static final int ROOM = 1000;

    @RegisterExtension
    static final FailingCluster CLUSTER = new FailingCluster();

    /** A lock or semaphore. Each holder uses a share of the total capacity, {@link #ROOM}. */
    interface Guard {
        boolean enter() throws InterruptedException;

        void leave();
    }

    enum Kind {
        LOCK,
        FAIR_LOCK,
        READ_WRITE_LOCK,
        SEMAPHORE,
        SEMAPHORE_WITH_LEASES;

        /** @param number the thread's number: the first thread of each client writes, the others read */
        int takes(int number) {
            return switch (this) {
                case LOCK, FAIR_LOCK -> ROOM;
                case READ_WRITE_LOCK -> number == 0 ? ROOM : 1;
                case SEMAPHORE, SEMAPHORE_WITH_LEASES -> ROOM / PERMITS;
            };
        }

        /**
         * Returns the time until which a guard requested at {@code asked} is certainly held; the lease starts later.
         */
        long untilNanos(long asked) {
            return this == SEMAPHORE ? Long.MAX_VALUE : asked + TimeUnit.MILLISECONDS.toNanos(LEASE_MILLIS);
        }

        Guard guard(RedissonClient client, int number) {
            String name = "{" + FailingCluster.TAG + "}" + this;
            return switch (this) {
                case LOCK -> of(client.getLock(name));
                case FAIR_LOCK -> of(client.getFairLock(name));
                case READ_WRITE_LOCK ->
                    of(
                            number == 0
                                    ? client.getReadWriteLock(name).writeLock()
                                    : client.getReadWriteLock(name).readLock());
                case SEMAPHORE -> {
                    RSemaphore semaphore = client.getSemaphore(name);
                    semaphore.trySetPermits(PERMITS);
                    yield of(() -> semaphore.tryAcquire(Duration.ofMillis(WAIT_MILLIS)), semaphore::release);
                }
                case SEMAPHORE_WITH_LEASES -> {
                    RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                    semaphore.trySetPermits(PERMITS);
                    String[] permit = new String[1];
                    yield of(
                            () -> {
                                permit[0] = semaphore.tryAcquire(WAIT_MILLIS, LEASE_MILLIS, TimeUnit.MILLISECONDS);
                                return permit[0] != null;
                            },
                            () -> semaphore.release(permit[0]));
                }
            };
        }

        private static Guard of(RLock lock) {
            return of(() -> lock.tryLock(WAIT_MILLIS, LEASE_MILLIS, TimeUnit.MILLISECONDS), lock::unlock);
        }

        private static Guard of(Callable<Boolean> enter, Runnable leave) {
            return new Guard() {
                @Override
                public boolean enter() throws InterruptedException {
                    try {
                        return enter.call();
                    } catch (RedisException | InterruptedException e) {
                        throw e;
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                }

                @Override
                public void leave() {
                    leave.run();
                }
            };
        }
    }

    /**
     * An interval in which a thread certainly held the guard: it starts after the acquisition was confirmed and ends no
     * later than the lease.
     */
    private record Stay(int takes, long fromNanos, long untilNanos) {}

    /** Returns the maximum capacity in use at any time. */
    private static int most(Collection<Stay> stays) {
        List<Stay> come = new ArrayList<>(stays);
        come.removeIf(stay -> stay.untilNanos <= stay.fromNanos);
        List<Stay> go = new ArrayList<>(come);
        come.sort(Comparator.comparingLong(Stay::fromNanos));
        go.sort(Comparator.comparingLong(Stay::untilNanos));
        int inside = 0;
        int most = 0;
        int gone = 0;
        for (Stay stay : come) {
            for (; go.get(gone).untilNanos <= stay.fromNanos; gone++) {
                inside -= go.get(gone).takes;
            }
            inside += stay.takes;
            most = Math.max(most, inside);
        }
        return most;
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    /** Threads of several clients that acquire and release one kind of guard. */
    private static final class Crowd {
        private final Kind kind;
        private final AtomicInteger entered = new AtomicInteger();
        private final Queue<Stay> stays = new ConcurrentLinkedQueue<>();
        private final Queue<String> failures = new ConcurrentLinkedQueue<>();
        private final List<Thread> threads = new ArrayList<>();
        private int beforeTheKill;

        Crowd(Kind kind) {
            this.kind = kind;
        }

        String frontend() {
            return kind.ordinal() % 2 == 0 ? "node" : "proxy";
        }

        /** The loop of one thread. */
        void comeAndGo(Guard guard, int number, AtomicBoolean running) {
            while (running.get()) {
                long asked = System.nanoTime();
                try {
                    if (!guard.enter()) {
                        continue;
                    }
                } catch (RedisException | InterruptedException e) {
                    failures.add("enter: " + e);
                    continue;
                }
                long from = System.nanoTime();
                entered.incrementAndGet();
                Thread.onSpinWait();
                stays.add(new Stay(kind.takes(number), from, Math.min(System.nanoTime(), kind.untilNanos(asked))));
                try {
                    guard.leave();
                } catch (RedisException | IllegalMonitorStateException e) {
                    failures.add("leave: " + e);
                }
            }
        }

        void judge() {
            System.out.println(kind + " through " + frontend() + ": " + beforeTheKill
                    + " times entered before the kill, "
                    + (entered.get() - beforeTheKill) + " times after; " + failures);
            assertThat(most(stays)).as(kind + ", of " + ROOM).isBetween(1, ROOM);
        }
    }

    @Test
    void never_more_are_in_than_may_be() throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        List<Crowd> crowds = Stream.of(Kind.values()).map(Crowd::new).toList();
        List<RedissonClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * CLIENTS; i++) {
                String frontend = i % 2 == 0 ? "node" : "proxy";
                RedissonClient client = client(
                        CLUSTER.addresses(frontend).getFirst(),
                        frontend.equals("proxy") ? PROXY_TIMEOUT_MILLIS : TIMEOUT_MILLIS);
                clients.add(client);
                for (Crowd crowd : crowds) {
                    for (int number = 0; number < THREADS && crowd.frontend().equals(frontend); number++) {
                        int own = number;
                        Guard guard = crowd.kind.guard(client, own);
                        crowd.threads.add(Thread.ofPlatform().unstarted(() -> crowd.comeAndGo(guard, own, running)));
                    }
                }
            }
            // The crowds start in turn: all at once would time out on a cold cluster.
            for (Crowd crowd : crowds) {
                crowd.threads.forEach(Thread::start);
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(crowd.entered)
                                .as("%s: %s", crowd.kind, crowd.failures.peek())
                                .hasPositiveValue());
            }
            long begun = System.nanoTime();
            await().atMost(TIMEOUT).until(() -> millisSince(begun) > RUN_MILLIS / 4);
            crowds.forEach(crowd -> crowd.beforeTheKill = crowd.entered.get());
            CLUSTER.killLeader();
            await().atMost(TIMEOUT).until(() -> millisSince(begun) > RUN_MILLIS);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(crowds).as(CLUSTER::logs).allSatisfy(crowd -> {
                        if (crowd.kind != Kind.SEMAPHORE) {
                            assertThat(crowd.entered.get() - crowd.beforeTheKill)
                                    .as(crowd.kind.name())
                                    .isGreaterThan(crowd.beforeTheKill / 4);
                        }
                    }));
            running.set(false);
            for (Thread thread :
                    crowds.stream().flatMap(crowd -> crowd.threads.stream()).toList()) {
                thread.join();
            }
            crowds.forEach(Crowd::judge);
        } finally {
            running.set(false);
            clients.forEach(RedissonClient::shutdown);
        }
    }

    private static RedissonClient client(String address, int timeoutMillis) {
        Config config = new Config();
        config.useSingleServer()
                .setAddress("redis://" + address)
                .setConnectionMinimumIdleSize(1)
                .setConnectionPoolSize(16)
                .setSubscriptionConnectionMinimumIdleSize(1)
                .setTimeout(timeoutMillis);
        return Redisson.create(config);
    }
}
