package dev.balsa.node;

import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.GroupStream;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.tracking.Invalidations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Turns the events of the local replicas into messages according to {@code notify-keyspace-events}, and sends
 * invalidations to tracking clients. Thread-safe.
 */
final class KeyspaceNotifications {
    private static final String ALL = "g$lshzxetda";

    private final Broker broker;
    private volatile String classes = "";
    private volatile boolean wanted;
    private volatile boolean missesWanted;
    private volatile boolean fieldsWanted;
    private volatile Invalidations invalidations;

    KeyspaceNotifications(Broker broker) {
        this.broker = broker;
        invalidations = new Invalidations(broker.heap().trackedKeys);
    }

    /** Called when the frontend has been created. */
    void serve(Frontend to) {
        invalidations = to.invalidations();
    }

    /** @param setting the event class letters, {@code A} for most classes, {@code K} and {@code E} for the channels */
    void configure(String setting) {
        String spelled = setting.replace("A", ALL);
        fieldsWanted = spelled.contains("h") && spelled.matches(".*[STIV].*");
        wanted = fieldsWanted || spelled.contains("K") || spelled.contains("E");
        missesWanted = wanted && spelled.contains("m");
        classes = spelled;
    }

    /** Returns the listener for a new replica of a group. */
    ApplyListener listener(int group) {
        return new GroupListener(broker.group(group));
    }

    /** Collects the messages of each log entry for the group's stream. Owned by the group's loop. */
    private final class GroupListener implements ApplyListener, KeyEventSink {
        private final GroupStream stream;
        private final List<Publication> messages = new ArrayList<>();
        private int messagesAtSavepoint;
        private boolean inEntry;
        private boolean leads;

        GroupListener(GroupStream stream) {
            this.stream = stream;
        }

        @Override
        public void entryBegins() {
            inEntry = true;
        }

        @Override
        public void published(boolean shard, byte[] channel, byte[] message) {
            if (inEntry) {
                stream.expectMessages();
                messages.add(new Publication(shard, channel, message));
            } else if (leads) {
                broker.publish(new Publication(shard, channel, message), _ -> {});
            }
        }

        @Override
        public void savepoint() {
            messagesAtSavepoint = messages.size();
        }

        @Override
        public void rolledBack() {
            messages.subList(messagesAtSavepoint, messages.size()).clear();
        }

        @Override
        public void applied(long index, boolean exact) {
            inEntry = false;
            stream.applied(index, List.copyOf(messages), exact);
            messages.clear();
        }

        @Override
        public void leads(boolean leader) {
            leads = leader;
            stream.leads(leader);
        }

        @Override
        public void skipped(long index) {
            stream.restored(index);
        }

        @Override
        public void closed() {
            stream.close();
        }

        @Override
        public boolean wanted() {
            return wanted;
        }

        @Override
        public boolean missesWanted() {
            return missesWanted;
        }

        @Override
        public void event(char eventClass, String event, int database, byte[] key) {
            String now = classes;
            if (now.indexOf(eventClass) < 0) {
                return;
            }
            if (now.indexOf('K') >= 0) {
                byte[] head = ("__keyspace@" + database + "__:").getBytes(StandardCharsets.US_ASCII);
                byte[] channel = Arrays.copyOf(head, head.length + key.length);
                System.arraycopy(key, 0, channel, head.length, key.length);
                published(false, channel, event.getBytes(StandardCharsets.US_ASCII));
            }
            if (now.indexOf('E') >= 0) {
                published(false, ("__keyevent@" + database + "__:" + event).getBytes(StandardCharsets.US_ASCII), key);
            }
        }

        @Override
        public boolean fieldsWanted() {
            return fieldsWanted;
        }

        @Override
        public void fieldEvent(String event, int database, byte[] key, List<byte[]> fields) {
            FieldNotifications.publish(
                    classes, event, database, key, fields, (channel, message) -> published(false, channel, message));
        }

        @Override
        public boolean changesWanted() {
            return invalidations.wanted();
        }

        @Override
        public void changed(List<byte[]> keys, long origin) {
            invalidations.changed(keys, origin);
        }

        @Override
        public void allChanged() {
            invalidations.allChanged();
        }

        @Override
        public void leaderChanged() {
            invalidations.leaderChanged();
        }

        @Override
        public void send() {
            invalidations.send();
        }
    }
}
