package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * The instances of an application during the loss of one node, the victim. The connections of the <i>exposed</i>
 * instance go to the victim while it runs. Those of a <i>spared</i> instance alternate between the other nodes. This
 * split attributes every error to a node: a spared instance must notice nothing but a pause. Owned by the test's
 * thread.
 */
abstract class Application implements AutoCloseable {
    /** How often an instance must report each kind of progress, both before and after the kill. */
    private static final int STEPS = 4;

    final NodeProcess victim;
    final List<NodeProcess> survivors;
    final Instance exposed = new Instance("exposed");
    final List<Instance> spared;
    private final ServiceAddress exposedAddress;
    private final ServiceAddress sparedAddress;

    Application(TestCluster cluster, NodeProcess victim, String... sparedNames) throws IOException {
        this.victim = victim;
        survivors = cluster.nodes().stream()
                .filter(node -> node.number() != victim.number())
                .toList();
        spared = Stream.of(sparedNames).map(Instance::new).toList();
        exposedAddress = new ServiceAddress(List.of(victim), survivors);
        sparedAddress = new ServiceAddress(survivors, List.of());
    }

    /** Starts an instance without waiting for it. */
    abstract void start(Instance instance) throws IOException;

    /** Returns the words with which a working instance reports its progress. */
    abstract List<String> progress(Instance instance);

    /** Checks that nothing which was acknowledged so far is lost or doubled. The instances are still running. */
    abstract void assertExactlyOnce();

    final List<Instance> instances() {
        return Stream.concat(Stream.of(exposed), spared.stream()).toList();
    }

    final void start() throws IOException {
        for (Instance instance : instances()) {
            start(instance);
        }
    }

    /** Returns the local port through which an instance reaches the cluster. */
    final int port(Instance instance) {
        return (spared.contains(instance) ? sparedAddress : exposedAddress).port();
    }

    final String url(Instance instance) {
        return "redis://127.0.0.1:" + port(instance);
    }

    /** Returns the number of the exposed instance's connections that were cut after a request with this text. */
    final long cutAfter(String text) {
        return exposedAddress.cuts().stream()
                .filter(cut -> cut.lastRequest().contains(text))
                .count();
    }

    /** Connects to a surviving node, to inspect the application's keys. */
    final Jedis inspect() {
        NodeProcess.Ports ports = survivors.getFirst().ports();
        return new Jedis(ports.host(), ports.plain(), (int) TIMEOUT.toMillis());
    }

    /** Returns whether all instances have made progress since their marks, or one has failed. */
    final boolean hasWorkedOrFailed() {
        return instances().stream()
                        .anyMatch(instance -> !instance.events("error").isEmpty())
                || instances().stream()
                        .allMatch(instance -> progress(instance).stream()
                                .allMatch(word -> instance.eventsSinceMark(word).size() >= STEPS));
    }

    /** Checks the application after the kill. */
    final void verify() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(hasWorkedOrFailed())
                        .as("progress of %s", instances())
                        .isTrue());
        assertNoErrors();
        assertExactlyOnce();
        assertNoErrors();
        if (!spared.isEmpty()) {
            assertThat(sparedAddress.used()).hasSameSizeAs(survivors);
            assertThat(exposedAddress.cuts())
                    .extracting(ServiceAddress.Cut::node)
                    .containsOnly(victim.number());
        }
    }

    private void assertNoErrors() {
        assertThat(sparedAddress.cuts())
                .as("connections that a surviving node closed")
                .isEmpty();
        for (Instance instance : instances()) {
            assertThat(instance.events("error")).as("errors of %s", instance).isEmpty();
        }
        for (Instance instance : spared) {
            assertThat(instance.events("disconnected"))
                    .as("connection errors of %s", instance)
                    .isEmpty();
            assertThat(instance.events("logged"))
                    .as("logged errors of %s", instance)
                    .isEmpty();
        }
    }

    @Override
    public final void close() throws IOException {
        instances().forEach(Instance::close);
        exposedAddress.close();
        sparedAddress.close();
    }
}
