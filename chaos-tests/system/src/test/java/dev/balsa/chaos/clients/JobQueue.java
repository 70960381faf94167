package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import redis.clients.jedis.Jedis;

/**
 * A job framework with two instances. Each has a worker for its own queue, and enqueues jobs in both queues. A job's ID
 * is {@code PRODUCER-WORKER-NUMBER}. Every acknowledged job must run exactly once, except for what the framework itself
 * loses or repeats when one of its connections is cut, as it would with Redis.
 */
abstract class JobQueue extends Application {
    private JobQueue(TestCluster cluster, NodeProcess victim) throws IOException {
        super(cluster, victim, "spared");
    }

    /** Returns how many jobs the exposed worker may have lost with its connections. */
    abstract long losable();

    /** Returns how many jobs the exposed worker may have run twice. */
    int repeatable() {
        return 0;
    }

    /** Returns the jobs that a worker has taken, and that the framework delivers again after a long timeout. */
    abstract List<String> reserved(Jedis jedis);

    @Override
    final List<String> progress(Instance instance) {
        return List.of("sent", "ran");
    }

    @Override
    final void assertExactlyOnce() {
        List<String> sent = all("sent");
        try (Jedis jedis = inspect()) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                List<String> missing = new ArrayList<>(sent);
                missing.removeAll(Set.copyOf(all("ran")));
                assertThat(missing).as("jobs that did not run").allMatch(id -> id.contains("-exposed-"));
                String reserved = String.join(" ", reserved(jedis));
                assertThat(missing)
                        .as("lost jobs")
                        .filteredOn(id -> !reserved.contains(id))
                        .hasSizeLessThanOrEqualTo((int) losable());
            });
        }
        List<String> ran = all("ran");
        // The client libraries enqueue a job again if the connection was cut before the reply.
        assertThat(ran.stream().distinct().filter(id -> Collections.frequency(ran, id) > 1 + cutAfter(id)))
                .as("doubled jobs")
                .allMatch(id -> id.contains("-exposed-"))
                .hasSizeLessThanOrEqualTo(repeatable());
    }

    private List<String> all(String word) {
        return instances().stream()
                .flatMap(instance -> instance.events(word).stream())
                .toList();
    }

    /** Sidekiq takes jobs with BRPOP, so a job is lost with the connection that should have received it. */
    static final class Sidekiq extends JobQueue {
        Sidekiq(TestCluster cluster, NodeProcess victim) throws IOException {
            super(cluster, victim);
        }

        @Override
        void start(Instance instance) throws IOException {
            instance.start(
                    List.of(
                            Prerequisites.program("sidekiq"),
                            "-r",
                            "./src/test/applications/sidekiq_jobs.rb",
                            "-q",
                            instance.name()),
                    Map.of("REDIS_URL", url(instance)));
        }

        @Override
        long losable() {
            return cutAfter("brpop");
        }

        @Override
        List<String> reserved(Jedis jedis) {
            return List.of();
        }
    }

    /**
     * Celery takes a task with BRPOP and then records it in the hash {@code unacked}. The task is lost if a connection
     * is cut between these steps. A worker takes one task at a time. After a connection error, it returns its
     * unacknowledged tasks to the queue, including those that it has already started.
     */
    static final class Celery extends JobQueue {
        /** Four tasks for each of the worker's two processes. */
        private static final int PREFETCHED = 8;

        Celery(TestCluster cluster, NodeProcess victim) throws IOException {
            super(cluster, victim);
        }

        @Override
        void start(Instance instance) throws IOException {
            instance.start(
                    List.of(python(), "src/test/applications/celery_jobs.py"), Map.of("REDIS_URL", url(instance)));
        }

        /** Returns the Python that has Celery and redis-py. */
        static String python() {
            return Prerequisites.pinned("celery-5.6", "python");
        }

        @Override
        long losable() {
            return Math.min(1, cutAfter("BRPOP"));
        }

        @Override
        int repeatable() {
            return PREFETCHED;
        }

        @Override
        List<String> reserved(Jedis jedis) {
            return jedis.hvals("unacked");
        }
    }

    /** BullMQ loses nothing: a job whose delivery was cut stays active until its lock expires. */
    static final class BullMq extends JobQueue {
        BullMq(TestCluster cluster, NodeProcess victim) throws IOException {
            super(cluster, victim);
        }

        @Override
        void start(Instance instance) throws IOException {
            instance.start(List.of("node", NodePackages.program("bullmq.cjs")), Map.of("REDIS_URL", url(instance)));
        }

        @Override
        long losable() {
            return 0;
        }

        @Override
        List<String> reserved(Jedis jedis) {
            return jedis.lrange("bull:exposed:active", 0, -1).stream()
                    .map(job -> jedis.hget("bull:exposed:" + job, "data"))
                    .toList();
        }
    }
}
