package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import org.jspecify.annotations.Nullable;

/** Creates the requests of a connection from the state of its session. Owned by the connection's event loop. */
final class RequestFactory {
    private final Connection client;
    private final LoopState loop;
    private final Session session;
    private final Router router;
    private final ReplyQueue answers;
    /** The sink for replies while a command of a transaction executes. */
    private @Nullable ReplySink within;
    /** The origin ID of the executing command, if it comes from a NOLOOP tracking client of another process. */
    private long origin;

    RequestFactory(Connection client, Router router, ReplyQueue answers) {
        this.client = client;
        this.loop = client.loop();
        this.session = client.session();
        this.router = router;
        this.answers = answers;
    }

    /** Redirects the replies of the following requests to a transaction, or back to the client if null. */
    void within(@Nullable ReplySink transaction) {
        within = transaction;
    }

    boolean isWithin() {
        return within != null;
    }

    /** Sets the origin of the following requests; 0 for none. */
    void origin(long id) {
        origin = id;
    }

    /** Returns a request that is not registered with the {@link ReplyQueue} yet. */
    Pending create(CommandEntry entry) {
        return create(entry, within == null ? answers : within);
    }

    Pending create(CommandEntry entry, ReplySink sink) {
        Tracking tracking = client.trackingOrNull();
        Sender sender = new Sender(
                loop.loop(),
                session.database(),
                session.protocol(),
                client.id(),
                tracking == null ? origin : tracking.originOfWrites() | origin,
                tracking != null && tracking.isOn(),
                session.noTouch(),
                loop.turnNanos());
        Pending pending = new Pending(sink, sender, entry);
        pending.silent(session.silent());
        return pending;
    }

    /** Returns a request that no group answers. The following requests do not wait for it. */
    Pending own(CommandEntry entry) {
        Pending pending = create(entry);
        if (within == null) {
            answers.awaitOwn(pending);
        }
        return pending;
    }

    /** Registers a request that is not submitted as a part of the pipeline. Nothing else runs until it is answered. */
    Pending alone(Pending pending) {
        answers.awaitAlone(pending);
        session.commandDone();
        return pending;
    }

    void answerError(CommandEntry entry, String line) {
        Pending pending = create(entry);
        answers.awaitOwn(pending);
        router.fail(pending, line);
    }
}
