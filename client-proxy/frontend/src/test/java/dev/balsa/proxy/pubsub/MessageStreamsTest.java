package dev.balsa.proxy.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes and a subscribing process on links in memory, in virtual time: when messages arrive, and when not. */
class MessageStreamsTest {
    private static final ChannelName NEWS = new ChannelName(bytes("news"));
    private static final long PROXY = 77;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final Broker process = new Broker();
    private final List<String> received = new ArrayList<>();
    private long now;
    private boolean disconnected;
    private final Node first = new Node();
    private final Node second = new Node();

    @BeforeEach
    void subscribe() {
        process.channels().want(ChannelKind.CHANNEL, NEWS, false);
        process.channels().add(loop.eventLoop(), ChannelKind.CHANNEL, NEWS, new Subscriber() {
            @Override
            public void deliver(Message message) {
                received.add(((RespReply.Bulk) ((RespReply.Array) RespReply.parse(message.bytes(2)))
                                .items()
                                .getLast())
                        .text());
            }

            @Override
            public void disconnect() {
                disconnected = true;
            }

            @Override
            public boolean isFrontend() {
                return false;
            }
        });
        first.link();
        second.link();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<Publication> message(String text) {
        return List.of(new Publication(false, NEWS.bytes(), bytes(text)));
    }

    private final class Node implements Peer.Link {
        final NodeStream stream = new NodeStream("node", process.inbox(), () -> now);
        final List<Integer> replies = new ArrayList<>();
        final ByteArrayOutputStream inTransit = new ByteArrayOutputStream();
        Broker broker = new Broker(new Broker.Run(1, 0, 0, 0), () -> now);
        Peer peer = new Peer(broker, this);
        boolean closed;

        @Override
        public EventLoop loop() {
            return loop.eventLoop();
        }

        @Override
        public void push(byte[] bytes, int offset, int length) {
            inTransit.write(bytes, offset, length);
        }

        @Override
        public void close() {
            closed = true;
        }

        void link(String... moreChannels) {
            open(moreChannels);
            transfer();
            stream.renew(now);
        }

        /** Lets the node execute the start of a new link. */
        void open(String... moreChannels) {
            peer = new Peer(broker, this);
            for (String name : moreChannels) {
                peer.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", name, 1));
            }
            peer.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", "news", 1));
            send(out -> stream.writeOpen(out, 5));
        }

        void cut() {
            loop.runPendingTasks();
            inTransit.reset();
            peer.disconnected();
        }

        void send(Consumer<RespWriter> command) {
            RespWriter out = new RespWriter(64);
            command.accept(out);
            Args args = new Args();
            if (RespArrays.decode(out.array(), 0, out.length(), args) > 0) {
                assertThat(peer.execute(args)).isTrue();
            }
        }

        /** Delivers the events in transit, and the acknowledgement. */
        void transfer() {
            loop.runPendingTasks();
            byte[] bytes = inTransit.toByteArray();
            inTransit.reset();
            for (int at = 0; at < bytes.length; ) {
                Args args = new Args();
                bytes[at] = '*';
                at += RespArrays.decode(bytes, at, bytes.length, args);
                if (args.is(0, "QUERY")) {
                    peer.execute(InternalCommand.PEER.args("ANSWER", args.number(1), ""));
                } else if (!args.is(0, "RELAYED")) {
                    stream.receive(Event.valueOf(args.text(0)), args);
                }
            }
            send(stream::writeAck);
        }

        void publish(String text) {
            broker.publish(message(text).getFirst(), replies::add);
        }

        void relay(Object... arguments) {
            peer.execute(InternalCommand.PEER.args("RELAY", PROXY, List.of(arguments)));
        }

        /** Lets another process subscribe to names until the node has no room for the shortest. Returns its link. */
        Peer fill() {
            broker.heap().shareWith(() -> HeapLimits.LASTING_BYTES);
            Peer other = new Peer(broker, this);
            int names = 0;
            for (int length = 1 << 20; length > 0; length /= 2) {
                long before;
                do {
                    before = broker.heap().bytes();
                    other.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", "x".repeat(length) + names++, 1));
                    assertThat(broker.heap().bytes()).isLessThan(HeapLimits.AVAILABLE_BYTES / 20);
                } while (broker.heap().bytes() > before);
            }
            return other;
        }

        void burst() {
            IntStream.rangeClosed(0, Broker.TICK_MILLIS).forEach(_ -> publish("many"));
            transfer();
            replies.clear();
        }
    }

    @Test
    void publish_is_answered_when_the_subscribers_process_has_the_message_so_an_exit_loses_none() {
        first.publish("a");
        assertThat(first.replies).isEmpty();
        first.transfer();
        assertThat(first.replies).containsExactly(1);
        first.publish("unanswered");
        first.cut();
        first.stream.refused(now);
        assertThat(received).containsExactly("a");
        assertThat(disconnected).isFalse();
    }

    @Test
    void a_node_that_exits_in_a_burst_leaves_a_gap() {
        first.burst();
        first.publish("lost");
        assertThat(first.replies).containsExactly(1);
        first.cut();
        first.stream.refused(now);
        assertThat(disconnected).isTrue();
    }

    @Test
    void a_burst_ends_before_a_graceful_shutdown() {
        first.burst();
        first.broker.leave();
        first.publish("confirmed");
        assertThat(first.replies).isEmpty();
        first.broker.stop();
        first.transfer();
        now += 2 * PeerProtocol.LEASE_NANOS;
        first.stream.unreachable();
        assertThat(disconnected).isFalse();
    }

    @Test
    void a_link_resumes_after_its_position_even_when_the_lease_has_expired() {
        first.publish("a");
        first.transfer();
        first.cut();
        first.publish("b");
        assertThat(first.replies).hasSize(1);
        now += 2 * PeerProtocol.LEASE_NANOS;
        first.broker.tick();
        assertThat(first.replies).hasSize(2);
        first.publish("c");
        first.link();
        assertThat(received).containsExactly("a", "b", "c");
        assertThat(disconnected).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreachable", "exited", "restarted", "removed"})
    void a_node_that_may_have_answered_without_this_process_leaves_a_gap(String fate) {
        first.cut();
        first.stream.unreachable();
        assertThat(disconnected).as("within the lease").isFalse();
        now += 2 * PeerProtocol.LEASE_NANOS;
        switch (fate) {
            case "unreachable" -> first.stream.unreachable();
            case "exited" -> first.stream.refused(now);
            case "removed" -> first.stream.close();
            default -> {
                first.broker = new Broker(new Broker.Run(2, 1, 0, 0), () -> now);
                first.link();
            }
        }
        assertThat(disconnected).isTrue();
    }

    @Test
    void the_next_run_is_received_from_its_start_and_a_missed_run_is_a_gap() {
        first.cut();
        first.stream.refused(now);
        first.broker = new Broker(new Broker.Run(2, 1, 0, 0), () -> now);
        first.publish("early");
        first.link();
        assertThat(received).containsExactly("early");
        assertThat(disconnected).isFalse();
        first.cut();
        first.stream.refused(now);
        first.broker = new Broker(new Broker.Run(4, 3, 0, 0), () -> now);
        first.link();
        assertThat(disconnected).isTrue();
    }

    @Test
    void messages_that_are_no_longer_retained_are_a_gap() {
        first.cut();
        first.publish("x".repeat(3 << 20));
        first.link();
        assertThat(disconnected).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_message_without_subscribers_is_a_gap_only_for_a_subscription_that_the_node_did_not_know(boolean known) {
        now += TimeUnit.MINUTES.toNanos(1);
        first.send(first.stream::writeSync);
        first.broker.tick();
        first.broker.publish(new Publication(false, bytes("other"), bytes("unwanted")), first.replies::add);
        first.cut();
        first.link(known ? "news" : "other");
        assertThat(disconnected).isEqualTo(!known);
    }

    @Test
    void a_gap_is_reported_again_if_the_link_that_carried_the_report_was_already_closed() {
        first.cut();
        first.stream.refused(now);
        first.broker = new Broker(new Broker.Run(2, 1, 0, 0), () -> now);
        now += TimeUnit.MINUTES.toNanos(1);
        first.broker.tick();
        first.publish("skipped");
        first.open();
        first.cut();

        first.link();

        assertThat(disconnected).isTrue();
    }

    @Test
    void a_link_that_an_older_attempt_has_displaced_does_not_report_later_positions() {
        Peer current = first.peer;
        first.open();
        loop.runPendingTasks();
        first.inTransit.reset();
        first.publish("a");
        first.cut();
        first.peer = current;
        first.send(first.stream::writeSync);
        first.transfer();

        first.link();

        assertThat(received).containsExactly("a");
    }

    @Test
    void a_node_skips_messages_only_without_subscriptions_and_reports_them_to_a_link_that_had_some() {
        now += TimeUnit.MINUTES.toNanos(1);
        first.send(first.stream::writeSync);
        first.broker.tick();
        assertThat(first.broker.trySkip()).isFalse();
        first.peer.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", "news", 0));
        first.broker.tick();
        assertThat(first.broker.trySkip()).isTrue();
        first.cut();
        first.link();
        assertThat(first.broker.trySkip()).isFalse();
        assertThat(disconnected).isTrue();
    }

    @Test
    void a_subscription_that_the_node_has_no_room_for_receives_its_messages_and_is_counted_once_there_is_room() {
        first.peer.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", "news", 0));
        Peer other = first.fill();
        first.peer.execute(InternalCommand.PEER.args("COUNT", "CHANNEL", "news", 1));
        GroupStream group = first.broker.group(0);
        group.leads(true);
        first.broker.tick();
        first.publish("uncounted");
        group.applied(1, message("event"), true);
        assertThat(first.replies).as("before the confirmation").isEmpty();
        first.transfer();
        assertThat(first.closed).isFalse();

        other.disconnected();
        first.broker.tick();
        first.cut();
        assertThat(first.closed).isTrue();
        first.publish("meanwhile");
        first.link();
        first.publish("counted");
        first.transfer();
        assertThat(received).containsExactly("uncounted", "event", "meanwhile", "counted");
        assertThat(first.replies).containsExactly(0, 0, 1);
        assertThat(disconnected).isFalse();
    }

    @Test
    void the_subscriptions_of_a_process_take_heap_once_and_only_until_it_is_given_up() {
        long bytes = first.broker.heap().bytes();
        assertThat(bytes).isPositive();
        first.cut();
        first.link();
        assertThat(first.broker.heap().bytes()).isEqualTo(bytes);
        first.cut();
        now += TimeUnit.MINUTES.toNanos(1);
        first.broker.tick();
        assertThat(first.broker.heap().bytes()).isZero();
    }

    @Test
    void a_new_leader_sends_the_events_that_the_old_one_has_not_sent_and_none_twice() {
        GroupStream old = first.broker.group(0);
        GroupStream next = second.broker.group(0);
        old.leads(true);
        first.transfer();
        second.send(second.stream::writeSync);
        for (int index = 1; index <= 3; index++) {
            old.applied(index, message("entry " + index), true);
            next.applied(index, message("entry " + index), true);
            if (index < 3) {
                first.transfer();
            }
        }
        next.leads(true);
        second.transfer();
        first.transfer();
        assertThat(received).containsExactly("entry 1", "entry 2", "entry 3");
        assertThat(disconnected).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_new_leader_that_cannot_know_the_missing_events_leaves_a_gap(boolean fromSnapshot) {
        GroupStream old = first.broker.group(0);
        GroupStream next = second.broker.group(0);
        old.leads(true);
        old.applied(1, message("expired"), fromSnapshot);
        first.transfer();
        second.send(second.stream::writeSync);
        next.restored(fromSnapshot ? 2 : 1);
        next.leads(true);
        second.transfer();
        assertThat(disconnected).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"awaited", "uninformed", "disconnected", "joined"})
    void the_first_contact_with_a_leader_is_a_gap_unless_the_subscription_has_waited_for_it(String node) {
        Node third = new Node();
        GroupStream group = third.broker.group(1);
        group.leads(true);
        switch (node) {
            case "uninformed" -> third.stream.uninformed();
            case "disconnected" -> third.stream.disconnected();
            case "joined" -> third.stream.fromStart();
            default -> {}
        }
        group.applied(1, message("missed"), true);

        third.link();

        assertThat(received).isEmpty();
        assertThat(disconnected).isEqualTo(!node.equals("awaited"));
    }

    @Test
    void the_messages_that_a_proxy_sends_again_arrive_once_and_in_order() {
        first.relay(1, 0, "news", "a");
        first.transfer();
        first.relay(2, 0, "news", "b");
        second.relay(0);
        second.relay(1, 0, "news", "a");
        second.relay(2, 0, "news", "b");
        second.relay(3, 0, "news", "c");
        second.transfer();
        first.transfer();
        assertThat(received).containsExactly("a", "b", "c");
        assertThat(disconnected).isFalse();
    }

    @Test
    void a_proxy_that_leaves_a_node_in_a_burst_leaves_a_gap() {
        first.burst();
        second.relay(0);
        second.transfer();
        assertThat(disconnected).isTrue();
    }

    @Test
    void the_messages_of_a_group_count_as_delivered_when_their_entry_has_ended_and_the_process_has_them() {
        GroupStream group = first.broker.group(0);
        group.leads(true);
        assertThat(first.broker.groupMessagesDelivered()).isDone();

        group.expectMessages();
        CompletableFuture<?> delivered = first.broker.groupMessagesDelivered();
        first.transfer();
        assertThat(delivered).isNotDone();
        group.applied(1, message("script"), true);
        assertThat(delivered).isNotDone();
        first.transfer();

        assertThat(delivered).isDone();
        assertThat(received).containsExactly("script");
        assertThat(first.broker.groupMessagesDelivered()).isDone();
    }
}
