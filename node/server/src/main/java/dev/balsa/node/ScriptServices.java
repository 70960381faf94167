package dev.balsa.node;

import dev.balsa.node.replica.MessageSink;
import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.command.PubSubStats;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.pubsub.Publication;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Answers the queries of scripts about the node, and records their calls and ACL denials. Thread-safe. */
final class ScriptServices implements MessageSink {
    private static final String NOT_FROM_SCRIPT = "ERR This Redis command is not allowed from script";
    private static final double SLEEP_MAX_SECONDS = 1;

    private volatile @Nullable Frontend frontend;

    /** Called when the frontend has been created. */
    void serve(Frontend to) {
        frontend = to;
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
    public int subscribers(boolean shard, byte[] channel) {
        Frontend asked = frontend;
        return asked == null ? 0 : asked.broker().receivers(new Publication(shard, channel, new byte[0]));
    }

    @Override
    public void answer(Args args, RespWriter reply) {
        Frontend asked = frontend;
        CommandEntry entry = asked == null ? null : asked.commands().find(args);
        if (asked == null || entry == null) {
            reply.error("LOADING Redis is loading the dataset in memory");
        } else if (entry.debug() && asked.settings().debugAccess() != FrontendSettings.DebugAccess.YES) {
            reply.error(NOT_FROM_SCRIPT);
        } else if (entry.name().equals("debug|sleep")) {
            sleep(args, reply);
        } else if (entry.kind() == CommandEntry.Kind.PUBSUB) {
            new PubSubStats(asked.broker(), true).run(entry, args, reply);
        } else {
            // The script cannot wait, so a reply that comes after submit has returned is dropped.
            CompletableFuture<Response> answer = new CompletableFuture<>();
            asked.admin()
                    .submit(new InternalRequest(entry.spec(), null, answer::complete).protocol(reply.protocol()), args);
            if (answer.isDone() && answer.resultNow() instanceof Response.Reply(byte[] bytes)) {
                reply.raw(bytes, 0, bytes.length);
            } else {
                reply.error(NOT_FROM_SCRIPT);
            }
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
