package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.command.SessionCommands;
import dev.balsa.proxy.command.Subscriptions;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.command.UserChanges;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.flow.Submissions;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Rejections;
import dev.balsa.proxy.frontend.Requests;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.RunCommands;
import dev.balsa.proxy.route.Split;
import dev.balsa.proxy.script.ScriptCalls;
import dev.balsa.proxy.script.ScriptRights;
import dev.balsa.proxy.search.SearchCall;
import dev.balsa.proxy.transaction.Transactions;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a connection's requests to the session, the transaction queue, one group, several groups or the
 * administration backend. Owned by the connection's event loop.
 */
final class RequestDispatcher implements Requests {
    private final Connection client;
    private final Frontend frontend;
    private final LoopState loop;
    private final Session session;
    private final Router router;
    private final CrossGroupRouter crossGroup;
    private final ReplyQueue answers;
    private final Submissions submissions;
    private final Transactions transactions;
    private final Subscriptions subscriptions;
    private final ScriptCalls scripts;
    private CommandEntry lastEntry = Rejections.NOTHING;
    /** The origin ID of the executing command, if it comes from a NOLOOP tracking client of another process. */
    private long origin;

    private final ReadingFunctions functions;
    private final QueuedCommands queue = new QueuedCommands();
    private final InboundSession numbers = new InboundSession();
    /** Null unless the connection is the link of a follower. */
    private @Nullable InboundWitness witness;

    private volatile boolean postponed;
    /** The sink for replies while a command of a transaction executes. */
    private @Nullable ReplySink within;

    RequestDispatcher(Connection client, CrossGroupRouter crossGroup, ReplyQueue answers) {
        this.client = client;
        this.frontend = client.frontend();
        this.loop = client.loop();
        this.session = client.session();
        this.crossGroup = crossGroup;
        this.router = crossGroup.router();
        this.answers = answers;
        this.submissions = answers.submissions();
        this.scripts = new ScriptCalls(client, crossGroup::mayFetchKeys);
        this.functions = new ReadingFunctions(client, router);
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
        String denied = AccessCheck.denied(client, entry, args);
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
        Tracking tracking = client.trackingOrNull();
        if (tracking != null) {
            tracking.executed(entry, args, queued);
        }
        if (queued) {
            if (transactions.queuedBytes() == queuedBytes) {
                queue.abort();
            } else {
                queue.add(entry, mayWrite(entry, args));
            }
        } else if (!frontend.monitors().none() && !entry.runsScript()) {
            frontend.monitors().publish(client, entry, args, session.database());
        }
        return true;
    }

    /** Returns false if the commands must be executed one by one. */
    boolean tryExecute(RunCommands commands, int group) {
        CommandEntry entry = commands.entry(0);
        long confirmedTerm = confirmedTerm(entry, group);
        if (!numbers.isFor(group) || confirmedTerm == InboundWitness.WAIT) {
            return false;
        }
        // Not pooled, because a backend may still refer to a command that it has answered.
        Pending first = begin(new Pending(), entry, answers)
                .target(group, commands.slot(0))
                .confirmedTerm(confirmedTerm);
        numbers.count(first, answers.lastPlace() + 1);
        boolean submitted = submissions.trySubmit(new PendingRun(commands, first, answers));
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

    private boolean serve(CommandEntry entry, Args args) {
        if ((postponed || frontend.pause().active()) && !subscriptions.isPeer() && isPaused(entry, args)) {
            return false;
        }
        if (transactions.intercepts(entry)) {
            return transaction(entry, args);
        }
        return switch (entry.kind()) {
            case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP -> byGroup(entry, args);
            case SESSION, USERS, PUBSUB -> here(entry, args);
            case SEARCH -> runAlone(entry, pending -> SearchCall.run(client, pending, args));
            case ADMIN, TRANSACTION -> administration(entry, args);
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

    private boolean byGroup(CommandEntry entry, Args args) {
        int group = router.groupOf(entry, args);
        if (session.isFrontend() && session.mode() == Mode.CLUSTER && router.hasMoved(group)) {
            answerError(entry, new Refusal.Migrating(router.slot()).errorLine());
            return true;
        }
        if (group < 0) {
            return group == Router.SEVERAL && entry.runsScript() && router.spansGroups()
                    ? dispatchCrossGroupScript(entry, args)
                    : dispatchCrossGroup(entry, args, group);
        }
        if (entry.runsScript()) {
            return script(entry, args, group);
        }
        if (router.needsIds(entry, args)) {
            return dispatchCrossGroup(entry, args, Router.SEVERAL);
        }
        if (entry.kind() == CommandEntry.Kind.ALL_GROUPS) {
            scripts.executed(entry);
        }
        return toGroup(entry, args, group, router.slot(), answers);
    }

    private boolean administration(CommandEntry entry, Args args) {
        if (session.mode() == Mode.CLUSTER && GroupEnvelope.isOne(args)) {
            return envelope(args);
        }
        if (session.mode() == Mode.CLUSTER && GroupEnvelope.hasOrigin(args)) {
            return ofOrigin(args);
        }
        if (InternalCommand.WITNESS.is(entry.name())) {
            return witness(entry, args);
        }
        return dispatchCrossGroup(entry, args, Router.KEYLESS);
    }

    private boolean witness(CommandEntry entry, Args args) {
        if (!session.isFrontend() || session.mode() != Mode.CLUSTER) {
            answerError(entry, "ERR only a node of the cluster may send BALSA WITNESS");
            return true;
        }
        witness = witness == null ? new InboundWitness() : witness;
        witness.record(args);
        answer(entry, RespWriter::ok);
        return true;
    }

    private boolean script(CommandEntry entry, Args args, int group) {
        int slot = router.slot();
        if (!scripts.mayGo(entry, args, group)) {
            return false;
        }
        if (scripts.mayNeedOtherGroups(entry, args)) {
            return answers.unanswered() == 0 && runAcrossGroups(entry, args);
        }
        Args reading = scripts.reading(entry, args);
        CommandEntry reads = reading == null ? null : frontend.commands().find(reading);
        CommandEntry as = reads == null ? entry : entry.as(reads.spec());
        Args words = reading == null || reads == null ? args : reading;
        return toGroup(as, ScriptRights.along(session.account().user(), as, words), group, slot, answers);
    }

    /** A script whose keys belong to several groups. */
    private boolean dispatchCrossGroupScript(CommandEntry entry, Args args) {
        return answers.unanswered() == 0
                && scripts.mayGo(entry, args, router.coordinatorGroup(args))
                && runAcrossGroups(entry, args);
    }

    private boolean runAcrossGroups(CommandEntry entry, Args args) {
        if (!frontend.monitors().none()) {
            frontend.monitors().publish(client, entry, args, session.database());
        }
        Pending pending = take(entry).script(scripts.takeSent());
        answers.awaitAlone(pending);
        session.commandDone();
        crossGroup.submit(
                pending, Router.SEVERAL, ScriptRights.along(session.account().user(), entry, args));
        return true;
    }

    @Override
    public void within(CommandEntry entry, Args args, ReplySink sink) {
        within = sink;
        try {
            switch (entry.kind()) {
                case SESSION -> SessionCommands.run(client, entry, args, take(entry));
                case USERS -> UserChanges.run(client, take(entry), args);
                case PUBSUB -> subscriptions.execute(entry, args);
                case TRANSACTION, KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP, SEARCH, ADMIN ->
                    crossGroup.submit(take(entry), Router.KEYLESS, AccessCheck.withoutSecrets(client, entry, args));
            }
        } finally {
            within = null;
        }
    }

    @Override
    public boolean isWithin() {
        return within != null;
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

    // -- CLIENT PAUSE -------------------------------------------------------------------------------------------

    /** Returns whether EXEC must wait for the end of CLIENT PAUSE. It was already checked once on arrival. */
    @Override
    public boolean pauses(CommandEntry entry) {
        return isPaused(queue.mayWrite());
    }

    /** Returns whether the command must wait for the end of CLIENT PAUSE. If so, a retry is scheduled. */
    private boolean isPaused(CommandEntry entry, Args args) {
        return isPaused(frontend.pause().active() && mayWrite(entry, args));
    }

    private boolean isPaused(boolean mayWrite) {
        long left = frontend.pause().millisLeft(mayWrite, session.isFrontend());
        if (left > 0) {
            var _ = loop.loop().schedule(client::markDirty, Math.min(left, 100), TimeUnit.MILLISECONDS);
        }
        postponed(left > 0);
        return left > 0;
    }

    private void postponed(boolean now) {
        if (now != postponed) {
            postponed = now;
            frontend.clients().blocked(now ? 1 : -1);
        }
    }

    /** True if the next command is waiting for the end of CLIENT PAUSE. May be called on any thread. */
    boolean isPostponed() {
        return postponed;
    }

    private boolean mayWrite(CommandEntry entry, Args args) {
        if (entry.name().equals("exec")) {
            return queue.mayWrite();
        }
        boolean writes = switch (entry.name()) {
            case "pfcount", "publish", "spublish" -> true;
            // Script sources do not count as data.
            case "script|flush", "script|load" -> false;
            default -> entry.spec().isWrite() || entry.spec().has(CommandFlag.MAY_REPLICATE);
        };
        return writes && !(entry.runsScript() && isDeclaredReadOnly(entry, args));
    }

    private boolean isDeclaredReadOnly(CommandEntry entry, Args args) {
        int group = router.groupOf(entry, args);
        if (group < 0 || entry.spec().isReadOnly()) {
            return entry.spec().isReadOnly();
        }
        if (entry.name().equals("fcall")) {
            return frontend.pause().active() && functions.has(args.text(1), group);
        }
        return scripts.mayGo(entry, args, group) && scripts.reading(entry, args) != null;
    }

    /** Called when the connection is closed. */
    void close() {
        transactions.close();
        subscriptions.end();
        postponed(false);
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
        Pending pending = take(entry);
        answers.awaitOwn(pending);
        SessionCommands.run(client, entry, args, pending);
        return true;
    }

    /** Starts a command after the connection's earlier ones have been answered, and holds back the later ones. */
    private boolean runAlone(CommandEntry entry, Consumer<Pending> start) {
        if (answers.unanswered() > 0) {
            return false;
        }
        Pending pending = take(entry);
        answers.awaitAlone(pending);
        session.commandDone();
        start.accept(pending);
        return true;
    }

    private boolean ofOrigin(Args args) {
        Args inner = GroupEnvelope.inner(args);
        CommandEntry entry = frontend.commands().find(inner);
        String refusal = Rejections.check(entry, inner, frontend.commands(), session, frontend.settings());
        if (refusal != null || entry == null) {
            reject(entry, refusal == null ? "" : refusal);
            return true;
        }
        origin = GroupEnvelope.origin(args);
        try {
            return serve(entry, inner);
        } finally {
            origin = 0;
        }
    }

    private boolean envelope(Args args) {
        Args inner = GroupEnvelope.inner(args);
        CommandEntry entry = frontend.commands().find(inner);
        int group = GroupEnvelope.group(args);
        // AccessCheck lets only frontends and unrestricted users get here.
        String refusal = group < 0
                ? "ERR invalid group id"
                : Rejections.check(entry, inner, frontend.commands(), session, frontend.settings());
        if (refusal != null || entry == null) {
            reject(entry, refusal == null ? "" : refusal);
            return true;
        }
        return entry.kind() == CommandEntry.Kind.PUBSUB
                ? !isPaused(entry, inner) && subscriptions.execute(entry, inner)
                : toGroup(
                        entry,
                        inner,
                        group,
                        SlotMap.NONE,
                        numbers.replies(answers, entry, inner, group, answers.lastPlace() + 1),
                        session.isFrontend() && GroupEnvelope.assumesOneGroup(args));
    }

    @Override
    public boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink) {
        boolean needsAll = entry.needsAllGroups() || queue.needsAllGroups() && TransactionReplies.areOf(entry);
        return toGroup(entry, args, group, slot, sink, needsAll && session.mode() == Mode.PLAIN);
    }

    private boolean toGroup(
            CommandEntry entry, Args args, int group, int slot, ReplySink sink, boolean assumesOneGroup) {
        if (within != null) {
            router.submit(take(entry).target(group, slot), args);
            return true;
        }
        if (!numbers.isFor(group)) {
            answerError(entry, new Refusal.Migrating(Math.max(0, slot)).errorLine());
            return true;
        }
        boolean waits = entry.spec().mayWait(args);
        boolean isLong = LongCommands.isOne(entry.spec(), args);
        // The request may take a different path than earlier requests and overtake them.
        if (submissions.mustWait(entry, args, group) || (waits || isLong) && answers.unanswered() > 0) {
            return false;
        }
        long confirmedTerm = confirmedTerm(entry, group);
        if (confirmedTerm == InboundWitness.WAIT) {
            return false;
        }
        Pending pending = take(entry, counted(entry, sink))
                .target(group, slot)
                .confirmedTerm(confirmedTerm)
                .assumesOneGroup(assumesOneGroup);
        if (entry.runsScript()) {
            pending.script(scripts.takeSent());
            if (!frontend.monitors().none()) {
                // Publish the script before the commands that it calls.
                frontend.monitors().publish(client, entry, args, session.database());
            }
        }
        answers.await(pending);
        numbers.count(pending, answers.lastPlace());
        if (waits) {
            answers.mayWait(pending, args);
        } else if (isLong) {
            answers.alone(pending);
        }
        submissions.submit(pending, args);
        session.commandDone();
        return true;
    }

    /** See {@link InboundWitness#check}. */
    private long confirmedTerm(CommandEntry entry, int group) {
        return witness == null || entry.writes()
                ? 0
                : witness.check(group, router.readQuorum(group), answers.unanswered() == 0);
    }

    /** A request with its own sink belongs to a transaction. */
    private ReplySink counted(CommandEntry entry, ReplySink sink) {
        return sink != answers && TransactionReplies.areOf(entry)
                ? new TransactionReplies(sink, loop, loop.stats(session), queue.ofGroup())
                : sink;
    }

    private boolean dispatchCrossGroup(CommandEntry entry, Args args, int target) {
        if (crossGroup.isSplit(entry, target, args)) {
            return split(entry, args);
        }
        if (answers.unanswered() > 0) {
            return false;
        }
        scripts.executed(entry);
        Pending pending = take(entry);
        answers.awaitAlone(pending);
        if (entry.spec().mayWait(args)) {
            answers.mayWait(pending, args);
        }
        session.commandDone();
        crossGroup.submit(pending, target, args);
        return true;
    }

    private boolean split(CommandEntry entry, Args args) {
        String problem = router.splitProblem(entry, args);
        if (!problem.isEmpty()) {
            answerError(entry, problem);
            session.commandDone();
            return true;
        }
        Split split = router.split(entry, args);
        boolean isLong = LongCommands.isOne(entry.spec(), args);
        if (submissions.mustWait(entry, split) || isLong && answers.unanswered() > 0) {
            return false;
        }
        Pending whole = take(entry).split(split);
        answers.await(whole);
        if (isLong) {
            answers.alone(whole);
        }
        submissions.submit(split, whole);
        session.commandDone();
        return true;
    }

    private Pending take(CommandEntry entry) {
        return take(entry, within == null ? answers : within);
    }

    private Pending take(CommandEntry entry, ReplySink sink) {
        return begin(loop.take(), entry, sink);
    }

    private Pending begin(Pending pending, CommandEntry entry, ReplySink sink) {
        pending.begin(sink, loop.loop(), entry);
        Tracking tracking = client.trackingOrNull();
        pending.session(session.database(), session.protocol(), client.id());
        pending.origin(tracking == null ? origin : tracking.originOfWrites() | origin);
        pending.reading(tracking != null && tracking.isOn(), session.noTouch());
        pending.silent(session.silent());
        pending.startedNanos(loop.turnNanos());
        return pending;
    }

    @Override
    public Pending alone(CommandEntry entry) {
        Pending pending = take(entry);
        pending.silent(false);
        if (within == null) {
            answers.awaitAlone(pending);
            session.commandDone();
        }
        return pending;
    }

    @Override
    public Pending later(CommandEntry entry) {
        Pending pending = take(entry);
        if (within == null) {
            answers.awaitOwn(pending);
        }
        session.commandDone();
        return pending;
    }

    @Override
    public Pending exec(CommandEntry entry, ReplySink sink) {
        Pending pending = take(entry, counted(entry, sink));
        answers.awaitAlone(pending);
        session.commandDone();
        return pending;
    }

    @Override
    public void answer(CommandEntry entry, Consumer<RespWriter> write) {
        boolean queued = within == null && !session.isUsual() && transactions.queues(entry);
        // A queued command is counted when it is executed.
        Pending pending = take(queued ? Rejections.NOTHING : entry);
        if (within == null) {
            answers.awaitOwn(pending);
        }
        RespWriter reply = loop.writer(session.protocol());
        write.accept(reply);
        pending.reply(reply.array(), 0, reply.length());
        session.commandDone();
    }

    void answerError(CommandEntry entry, String line) {
        Pending pending = take(entry);
        answers.awaitOwn(pending);
        router.fail(pending, line);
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
