package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.command.SessionCommands;
import dev.balsa.proxy.command.Subscriptions;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.command.UserChanges;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Rejections;
import dev.balsa.proxy.frontend.Requests;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.RunCommands;
import dev.balsa.proxy.script.ScriptCalls;
import dev.balsa.proxy.search.SearchCall;
import dev.balsa.proxy.series.LabelQueryCall;
import dev.balsa.proxy.transaction.Transactions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks each request of a connection, and passes it to the component that serves its {@linkplain CommandEntry.Kind
 * kind}. Owned by the connection's event loop.
 */
final class RequestDispatcher implements Requests {
    private final Connection client;
    private final Frontend frontend;
    private final LoopState loop;
    private final Session session;
    private final CrossGroupRouter crossGroup;
    private final ReplyQueue answers;
    private final QueuedCommands queue = new QueuedCommands();
    private final RequestFactory requests;
    private final PauseGate pause;
    private final GroupDispatcher groups;
    private final PeerDispatcher peers;
    private final Transactions transactions;
    private final Subscriptions subscriptions;
    private CommandEntry lastEntry = Rejections.NOTHING;

    RequestDispatcher(Connection client, CrossGroupRouter crossGroup, ReplyQueue answers) {
        this.client = client;
        this.frontend = client.frontend();
        this.loop = client.loop();
        this.session = client.session();
        this.crossGroup = crossGroup;
        this.answers = answers;
        ScriptCalls scripts = new ScriptCalls(client, crossGroup::mayFetchKeys);
        InboundLink link = new InboundLink(crossGroup.router(), answers);
        this.requests = new RequestFactory(client, crossGroup.router(), answers);
        this.pause = new PauseGate(client, crossGroup.router(), scripts, queue);
        this.groups = new GroupDispatcher(client, crossGroup, requests, link, scripts, queue);
        this.peers = new PeerDispatcher(session, this, groups, requests, link);
        this.transactions = new Transactions(client, this, scripts, crossGroup);
        this.subscriptions = new Subscriptions(client, this);
    }

    /** Returns false if the request must wait; it is decoded again later. */
    boolean execute(Args args) {
        // Fast path: most clients are in no special state and skip the related checks.
        boolean usual = session.isUsual();
        if (!usual && session.isProvisional()) {
            StartupGate.Verdict verdict = client.gate().check(args);
            if (verdict == StartupGate.Verdict.REFUSE) {
                reject(frontend.commands().find(args), transactions.rejected(args, Refusal.CLUSTER_DOWN));
            }
            if (verdict != StartupGate.Verdict.PASS) {
                return verdict == StartupGate.Verdict.REFUSE;
            }
        }
        if (!usual && rejectIfProtected(args)) {
            return true;
        }
        CommandEntry entry = frontend.commands().find(args);
        String refusal = Rejections.check(entry, args, frontend.commands(), session, frontend.settings());
        if (refusal != null || entry == null) {
            if (entry == null && WebRequests.isOne(args)) {
                WebRequests.warn(client.peer());
                client.stopReading();
                client.kill();
                return true;
            }
            reject(entry, transactions.rejected(args, refusal == null ? "" : refusal));
            return true;
        }
        lastEntry = entry;
        String denied = AccessCheck.denied(client, entry, args, transactions.database());
        if (denied != null) {
            reject(entry, transactions.rejected(args, denied));
            return true;
        }
        if (!usual && session.listens() && session.protocol() == 2 && !servesListeners(entry)) {
            String name = entry.debug() ? "debug" : entry.name();
            reject(
                    entry,
                    transactions.rejected(
                            args,
                            "ERR Can't execute '" + name + "': only (P|S)SUBSCRIBE / "
                                    + "(P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
            return true;
        }
        boolean queued = !usual && transactions.queues(entry);
        long queuedBytes = transactions.queuedBytes();
        if (!serve(entry, AccessCheck.withoutSecrets(client, entry, args))) {
            return false;
        }
        if (entry.runsScript() && entry.spec().isWrite()) {
            subscriptions.scriptSent();
        }
        Tracking tracking = client.trackingOrNull();
        if (tracking != null) {
            tracking.executed(entry, args, queued);
        }
        if (queued) {
            if (transactions.queuedBytes() == queuedBytes) {
                queue.abort();
            } else {
                queue.add(entry, pause.mayWrite(entry, args), transactions.lastIsOwn());
            }
        } else if (!frontend.monitors().none() && !entry.runsScript()) {
            frontend.monitors().publish(client, entry, args, session.database());
        }
        return true;
    }

    /** Returns false if the commands must be executed one by one. */
    boolean tryExecute(RunCommands commands, int group) {
        boolean submitted = groups.tryDispatch(commands, group);
        lastEntry = submitted ? commands.entry(commands.size() - 1) : lastEntry;
        return submitted;
    }

    /** In protected mode, rejects a remote client unless its first command is a cluster handshake. */
    private boolean rejectIfProtected(Args args) {
        String error = session.protectedModeError();
        if (error == null || ProtectedMode.isGreetingOfLink(args)) {
            return false;
        }
        frontend.stats().connectionRejected();
        answerError(Rejections.NOTHING, error);
        client.closeWhenAnswered();
        return true;
    }

    /** Returns the row of a command in an envelope, or rejects the command and returns null. */
    @Nullable
    CommandEntry findOrReject(Args args, @Nullable String envelopeError) {
        CommandEntry entry = frontend.commands().find(args);
        String refusal = envelopeError != null
                ? envelopeError
                : Rejections.check(entry, args, frontend.commands(), session, frontend.settings());
        if (refusal != null || entry == null) {
            reject(entry, refusal == null ? "" : refusal);
            return null;
        }
        return entry;
    }

    /** Dispatches a command that has passed the checks. Returns false if it must wait. */
    boolean serve(CommandEntry entry, Args args) {
        if (!subscriptions.isPeer() && pause.holds(entry, args)) {
            return false;
        }
        if (transactions.intercepts(entry)) {
            return transaction(entry, args);
        }
        return switch (entry.kind()) {
            case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP -> groups.dispatch(entry, args);
            case SESSION, USERS, PUBSUB -> here(entry, args);
            case SEARCH -> runAlone(entry, pending -> SearchCall.run(client, pending, args));
            case LABELS -> runAlone(entry, pending -> LabelQueryCall.run(client, pending, args));
            case ADMIN, TRANSACTION ->
                peers.handles(entry, args)
                        ? peers.dispatch(entry, args)
                        : groups.acrossGroups(entry, args, Router.KEYLESS);
        };
    }

    private boolean transaction(CommandEntry entry, Args args) {
        if (!session.isInTransaction()) {
            queue.clear();
        }
        long from = loop.commandBegins();
        boolean done = transactions.mayQueue(entry, args) && transactions.execute(entry, args);
        if (done && (entry.name().equals("multi") || entry.name().equals("discard"))) {
            frontend.clock().took(entry.spec(), client.id(), args, loop.commandEnds() - from);
        }
        return done;
    }

    /** Executes a command that the frontend handles itself. */
    private boolean here(CommandEntry entry, Args args) {
        long from = loop.commandBegins();
        boolean done = switch (entry.kind()) {
            case PUBSUB -> subscriptions.execute(entry, args);
            case USERS -> runAlone(entry, pending -> UserChanges.run(client, pending, args));
            default -> sessionCommand(entry, args);
        };
        if (done) {
            frontend.clock().took(entry.spec(), client.id(), args, loop.commandEnds() - from);
        }
        return done;
    }

    @Override
    public void within(CommandEntry entry, Args args, ReplySink sink) {
        requests.within(sink);
        try {
            switch (entry.kind()) {
                case SESSION -> SessionCommands.run(client, entry, args, requests.create(entry));
                case USERS -> UserChanges.run(client, requests.create(entry), args);
                case PUBSUB -> subscriptions.execute(entry, args);
                case SEARCH -> SearchCall.run(client, requests.create(entry), args);
                case LABELS -> LabelQueryCall.run(client, requests.create(entry), args);
                case TRANSACTION, KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP, ADMIN ->
                    crossGroup.submit(
                            requests.create(entry), Router.KEYLESS, AccessCheck.withoutSecrets(client, entry, args));
            }
        } finally {
            requests.within(null);
        }
    }

    @Override
    public boolean isWithin() {
        return requests.isWithin();
    }

    /** Returns whether a subscribed RESP2 client may send the command, whose reply must not look like a message. */
    private static boolean servesListeners(CommandEntry entry) {
        return switch (entry.name()) {
            case "subscribe",
                    "unsubscribe",
                    "psubscribe",
                    "punsubscribe",
                    "ssubscribe",
                    "sunsubscribe",
                    "ping",
                    "quit",
                    "reset" -> true;
            default -> false;
        };
    }

    /** Called when the connection is closed. */
    void close() {
        transactions.close();
        subscriptions.end();
        pause.close();
    }

    private void reject(@Nullable CommandEntry entry, String line) {
        if (entry != null) {
            loop.stats().rejected(entry.index());
        }
        lastEntry = entry == null ? Rejections.NOTHING : entry;
        if (session.isInTransaction()) {
            queue.abort();
        }
        answerError(Rejections.NOTHING, line);
        session.commandDone();
        Tracking tracking = client.trackingOrNull();
        if (tracking != null) {
            tracking.commandDone(entry == null ? "" : entry.name());
        }
    }

    private boolean sessionCommand(CommandEntry entry, Args args) {
        SessionCommands.run(client, entry, args, requests.own(entry));
        return true;
    }

    /** Starts a command after the connection's earlier ones have been answered, and holds back the later ones. */
    private boolean runAlone(CommandEntry entry, Consumer<Pending> start) {
        if (answers.unanswered() > 0) {
            return false;
        }
        start.accept(requests.alone(requests.create(entry)));
        return true;
    }

    // -- Requests -----------------------------------------------------------------------------------------------

    /** EXEC was already checked once on arrival. */
    @Override
    public boolean pauses(CommandEntry entry) {
        return pause.holds(queue.mayWrite());
    }

    @Override
    public boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink) {
        return groups.toGroup(entry, args, group, slot, sink);
    }

    @Override
    public Pending alone(CommandEntry entry) {
        Pending pending = requests.create(entry);
        pending.silent(false);
        return isWithin() ? pending : requests.alone(pending);
    }

    @Override
    public Pending later(CommandEntry entry) {
        Pending pending = requests.own(entry);
        session.commandDone();
        return pending;
    }

    @Override
    public Pending exec(CommandEntry entry, ReplySink sink) {
        return requests.alone(requests.create(entry, groups.counted(entry, sink)));
    }

    @Override
    public void answer(CommandEntry entry, Consumer<RespWriter> write) {
        boolean queued = !isWithin() && !session.isUsual() && transactions.queues(entry);
        // A queued command is counted when it is executed.
        Pending pending = requests.own(queued ? Rejections.NOTHING : entry);
        RespWriter reply = loop.writer(session.protocol());
        write.accept(reply);
        pending.reply(reply.array(), 0, reply.length());
        session.commandDone();
    }

    void answerError(CommandEntry entry, String line) {
        requests.answerError(entry, line);
    }

    @Override
    public boolean mayQueue(long bytes) {
        return client.input().mayQueue(bytes);
    }

    @Override
    public long longestBytes() {
        return client.input().longestBytes();
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    PauseGate pause() {
        return pause;
    }

    QueuedCommands queue() {
        return queue;
    }

    Transactions transactions() {
        return transactions;
    }

    /** The command that was executed last. */
    CommandEntry lastEntry() {
        return lastEntry;
    }
}
