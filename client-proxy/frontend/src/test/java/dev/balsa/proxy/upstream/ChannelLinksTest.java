package dev.balsa.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.testkit.RawClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ChannelLinksTest {
    private static final Broker.Run RUN = new Broker.Run(1, 0, 0, 0);

    @Test
    void a_subscriber_gets_what_a_new_node_has_published_before_it_was_known() throws Exception {
        try (FakeCluster joined = new FakeCluster(1, null, new Broker(RUN, System::nanoTime));
                FakeCluster known = new FakeCluster(1, null, new Broker(RUN, System::nanoTime));
                FakeCluster other = new FakeCluster(1, null);
                RawClient publisher = new RawClient(joined.listen(Mode.PLAIN));
                RawClient subscriber = new RawClient(other.listen(Mode.PLAIN))) {
            var members = new CopyOnWriteArrayList<>(List.of("127.0.0.1:" + known.listen(Mode.CLUSTER)));
            try (var _ = new ChannelLinks(
                    other.frontend, UpstreamSettings.DEFAULT, other.loops().next(), () -> List.copyOf(members))) {
                subscriber.call("SUBSCRIBE news");
                publisher.call("PUBLISH news text");
                members.add("127.0.0.1:" + joined.listen(Mode.CLUSTER));
                assertThat(subscriber.reply()).endsWith("text");
            }
        }
    }

    @Test
    void a_removed_node_keeps_its_link_for_as_long_as_its_clients_can_publish() throws Exception {
        Broker broker = new Broker(RUN, System::nanoTime);
        try (FakeCluster removed = new FakeCluster(1, null, broker);
                FakeCluster other = new FakeCluster(1, null);
                FakeCluster another = new FakeCluster(1, null, new Broker(RUN, System::nanoTime));
                RawClient publisher = new RawClient(removed.listen(Mode.PLAIN));
                RawClient subscriber = new RawClient(other.listen(Mode.PLAIN))) {
            var members = new AtomicReference<>(List.of("127.0.0.1:" + removed.listen(Mode.CLUSTER)));
            try (var _ = new ChannelLinks(
                    other.frontend, UpstreamSettings.DEFAULT, other.loops().next(), members::get)) {
                subscriber.call("SUBSCRIBE before");
                await().until(() -> broker.peers().size() == 1);

                // The subscription makes the process look at the members again.
                members.set(List.of("127.0.0.1:" + another.listen(Mode.CLUSTER)));
                subscriber.call("SUBSCRIBE after");

                assertThat(publisher.call("PUBLISH after text")).isEqualTo(":1");
                assertThat(subscriber.reply()).endsWith("text");
            }
        }
    }
}
