package dev.balsa.proxy.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.pubsub.Broker;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The view of db2, in a cluster whose nodes started in the order db1, db2, db3. */
class SentinelTest {
    private final ClusterMap map = new ClusterMap(
            1,
            IntStream.rangeClosed(1, 3)
                    .mapToObj(i -> new ClusterMap.Node(Integer.toString(i).repeat(40), "db" + i, 1, 2, 3))
                    .toList(),
            List.of());
    private final ClusterView view = (ClusterView) Proxy.newProxyInstance(
            ClusterView.class.getClassLoader(),
            new Class<?>[] {ClusterView.class},
            (_, method, arguments) -> method.getName().equals("map") ? map : arguments[0].equals("db2:2"));
    private final Sentinel sentinel = new Sentinel(view, new Broker(run(2), System::nanoTime), new FrontendSettings());
    private final List<String> switches = new ArrayList<>();

    SentinelTest() {
        sentinel.listen(
                (from, to) -> switches.add(from.node().host() + " " + to.node().host()));
    }

    private static Broker.Run run(int node) {
        return new Broker.Run(node, 0, 0, 0);
    }

    private boolean running(Integer... nodes) {
        return sentinel.running(Stream.of(nodes).collect(Collectors.toMap(i -> "db" + i + ":2", SentinelTest::run)));
    }

    @Test
    void a_majority_announces_the_failover() {
        assertThat(running(1, 3)).isFalse();
        assertThat(running(3)).isTrue();
        sentinel.responded("db3:2");
        assertThat(switches).containsExactly("db1 db2");
        assertThat(Objects.requireNonNull(sentinel.master()).node().host()).isEqualTo("db2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void an_isolated_node_keeps_the_master_whichever_link_fails_last(int last) {
        running(1, 3);
        sentinel.responded("db3:2");
        running(last);
        running();
        assertThat(sentinel.hasQuorum()).isFalse();
        assertThat(Objects.requireNonNull(sentinel.master()).node().host()).isEqualTo("db1");
        running(1, 3);
        assertThat(switches).isEmpty();
    }

    @Test
    void a_node_that_starts_alone_advertises_no_master() {
        running();
        assertThat(sentinel.master()).isNull();
    }
}
