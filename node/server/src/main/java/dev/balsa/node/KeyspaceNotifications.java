package dev.balsa.node;

import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.MessageSink;
import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.command.PubSubStats;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.Channels;
import dev.balsa.proxy.tracking.Invalidations;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace events according to {@code notify-keyspace-events}, and the messages of scripts. It also sends
 * invalidations to tracking clients, answers scripts' queries about the node, and records their ACL denials.
 * Thread-safe.
 */
final class KeyspaceNotifications implements ApplyListener, KeyEventSink, MessageSink {
    private static final String NOT_FROM_SCRIPT = "ERR This Redis command is not allowed from script";
    private static final double SLEEP_MAX_SECONDS = 1;
    private static final String ALL = "g$lshzxet";

    private volatile @Nullable Channels channels;
    private volatile String classes = "";
    private volatile boolean wanted;
    private volatile boolean missesWanted;
    private volatile Invalidations invalidations = new Invalidations();
    private volatile @Nullable Frontend frontend;
    private volatile @Nullable Backend administration;

    /** Sets the frontend whose clients are notified, and the backend that answers scripts' queries about the node. */
    void serve(Frontend to, Backend answering) {
        administration = answering;
        frontend = to;
        invalidations = to.invalidations();
    }

    @Override
    public void denied(Denial.Reason reason, String object, String user, long clientId) {
        Frontend noting = frontend;
        if (noting != null) {
            noting.denied(reason, object, user, clientId);
        }
    }

    @Override
    public void called(long clientId, int database, Args args, boolean failed) {
        Frontend counting = frontend;
        if (counting != null) {
            counting.calledByScript(clientId, database, args, failed);
        }
    }

    @Override
    public void refused(Args args) {
        Frontend counting = frontend;
        if (counting != null) {
            counting.refusedToScript(args);
        }
    }

    @Override
    public void erred(byte[] reply, int offset, int length, int times) {
        Frontend counting = frontend;
        if (counting != null) {
            counting.stats().errors(reply, offset, length, times);
        }
    }

    @Override
    public void answer(Args args, RespWriter reply) {
        Frontend asked = frontend;
        Backend answering = administration;
        CommandEntry entry = asked == null ? null : asked.commands().find(args);
        if (asked == null || answering == null || entry == null) {
            reply.error("LOADING Redis is loading the dataset in memory");
        } else if (entry.debug() && asked.settings().debugAccess() != FrontendSettings.DebugAccess.YES) {
            reply.error(NOT_FROM_SCRIPT);
        } else if (entry.name().equals("debug|sleep")) {
            sleep(args, reply);
        } else if (entry.kind() == CommandEntry.Kind.PUBSUB) {
            PubSubStats.run(asked.channels(), entry, args, reply);
        } else {
            // The script cannot wait, so a reply that comes after submit has returned is dropped.
            CompletableFuture<Response> answer = new CompletableFuture<>();
            answering.submit(new InternalRequest(entry.spec(), null, answer::complete).protocol(reply.protocol()),
                    args);
            if (answer.isDone() && answer.resultNow() instanceof Response.Reply(byte[] bytes)) {
                reply.raw(bytes, 0, bytes.length);
            } else {
                reply.error(NOT_FROM_SCRIPT);
            }
        }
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

    /** @param setting the event class letters, {@code A} for most classes, {@code K} and {@code E} for the channels */
    void publish(String setting, Channels to) {
        channels = to;
        String spelled = setting.replace("A", ALL);
        wanted = spelled.contains("K") || spelled.contains("E");
        missesWanted = wanted && spelled.contains("m");
        classes = spelled;
    }

    @Override
    public void publish(boolean shard, byte[] channel, byte[] message) {
        Channels to = channels;
        if (to != null) {
            to.publish(shard ? ChannelKind.SHARD : ChannelKind.CHANNEL, channel, message);
        }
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
        Channels to = channels;
        if (to == null || now.indexOf(eventClass) < 0) {
            return;
        }
        byte[] name = event.getBytes(StandardCharsets.US_ASCII);
        if (now.indexOf('K') >= 0) {
            byte[] head = ("__keyspace@" + database + "__:").getBytes(StandardCharsets.US_ASCII);
            byte[] channel = new byte[head.length + key.length];
            System.arraycopy(head, 0, channel, 0, head.length);
            System.arraycopy(key, 0, channel, head.length, key.length);
            to.publish(ChannelKind.CHANNEL, channel, name);
        }
        if (now.indexOf('E') >= 0) {
            byte[] channel = ("__keyevent@" + database + "__:" + event).getBytes(StandardCharsets.US_ASCII);
            to.publish(ChannelKind.CHANNEL, channel, key);
        }
    }

    /** DEBUG SLEEP, which blocks the group on purpose. */
    private static void sleep(Args args, RespWriter reply) {
        try {
            LockSupport.parkNanos((long) (Math.clamp(Double.parseDouble(args.text(2)), 0, SLEEP_MAX_SECONDS) * 1e9));
            reply.ok();
        } catch (NumberFormatException e) {
            reply.error("ERR value is not a valid float");
        }
    }
}
