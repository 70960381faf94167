package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.flow.Submissions;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.RunCommands;
import dev.balsa.proxy.route.Split;
import dev.balsa.proxy.script.ScriptCalls;
import dev.balsa.proxy.script.ScriptRights;

/**
 * Sends the commands of a connection to one group, in parts to several groups, or to the cross-group router. Each method
 * returns false if the command must wait for earlier ones. Owned by the connection's event loop.
 */
final class GroupDispatcher {
    private final Connection client;
    private final Frontend frontend;
    private final Session session;
    private final Router router;
    private final CrossGroupRouter crossGroup;
    private final ReplyQueue answers;
    private final Submissions submissions;
    private final RequestFactory requests;
    private final InboundLink link;
    private final ScriptCalls scripts;
    private final QueuedCommands queue;

    GroupDispatcher(
            Connection client,
            CrossGroupRouter crossGroup,
            RequestFactory requests,
            InboundLink link,
            ScriptCalls scripts,
            QueuedCommands queue) {
        this.client = client;
        this.frontend = client.frontend();
        this.session = client.session();
        this.crossGroup = crossGroup;
        this.router = crossGroup.router();
        this.answers = client.answers();
        this.submissions = answers.submissions();
        this.requests = requests;
        this.link = link;
        this.scripts = scripts;
        this.queue = queue;
    }

    /** Returns false if the commands must be dispatched one by one. */
    boolean tryDispatch(RunCommands commands, int group) {
        CommandEntry entry = commands.entry(0);
        long confirmedTerm = link.confirmedTerm(entry, group);
        if (!link.isFor(group) || confirmedTerm == InboundWitness.WAIT) {
            return false;
        }
        Pending first = requests.create(entry).target(group, commands.slot(0)).confirmedTerm(confirmedTerm);
        link.number(first);
        return submissions.trySubmit(new PendingRun(commands, first, answers));
    }

    boolean dispatch(CommandEntry entry, Args args) {
        int group = router.groupOf(entry, args);
        if (session.isFrontend() && session.mode() == Mode.CLUSTER && router.hasMoved(group)) {
            requests.answerError(entry, new Refusal.Migrating(router.slot()).errorLine());
            return true;
        }
        if (group == Router.SEVERAL && entry.runsScript() && router.spansGroups()) {
            return answers.unanswered() == 0
                    && scripts.mayGo(entry, args, router.coordinatorGroup(args))
                    && scriptAcrossGroups(entry, args);
        }
        if (group < 0) {
            return acrossGroups(entry, args, group);
        }
        if (entry.runsScript()) {
            return script(entry, args, group);
        }
        if (router.needsIds(entry, args)) {
            return acrossGroups(entry, args, Router.SEVERAL);
        }
        if (entry.kind() == CommandEntry.Kind.ALL_GROUPS) {
            scripts.executed(entry);
        }
        return toGroup(entry, args, group, router.slot(), answers);
    }

    // -- one group ----------------------------------------------------------------------------------------------

    boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink) {
        boolean needsAll = entry.needsAllGroups() || queue.needsAllGroups() && TransactionReplies.areOf(entry);
        return toGroup(entry, args, group, slot, sink, needsAll && session.mode() == Mode.PLAIN);
    }

    boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink, boolean assumesOneGroup) {
        if (requests.isWithin()) {
            router.submit(requests.create(entry).target(group, slot), args);
            return true;
        }
        if (!link.isFor(group)) {
            requests.answerError(entry, new Refusal.Migrating(Math.max(0, slot)).errorLine());
            return true;
        }
        boolean waits = entry.spec().mayWait(args);
        boolean isLong = LongCommands.isOne(entry.spec(), args);
        // The request may take a different path than earlier requests and overtake them.
        if (submissions.mustWait(entry, args, group) || (waits || isLong) && answers.unanswered() > 0) {
            return false;
        }
        long confirmedTerm = link.confirmedTerm(entry, group);
        if (confirmedTerm == InboundWitness.WAIT) {
            return false;
        }
        Pending pending = requests.create(entry, counted(entry, sink))
                .target(group, slot)
                .confirmedTerm(confirmedTerm)
                .assumesOneGroup(assumesOneGroup);
        if (entry.runsScript()) {
            beginScript(pending, args);
        }
        link.number(pending);
        answers.await(pending);
        if (waits) {
            answers.mayWait(pending, args);
        } else if (isLong) {
            answers.alone(pending);
        }
        submissions.submit(pending, args);
        session.commandDone();
        return true;
    }

    /** Adds the statistics of the queued commands to the sink of a transaction. */
    ReplySink counted(CommandEntry entry, ReplySink sink) {
        return sink != answers && TransactionReplies.areOf(entry)
                ? new TransactionReplies(sink, client, queue.ofGroup())
                : sink;
    }

    // -- scripts ------------------------------------------------------------------------------------------------

    private boolean script(CommandEntry entry, Args args, int group) {
        int slot = router.slot();
        if (!scripts.mayGo(entry, args, group)) {
            return false;
        }
        if (scripts.mayNeedOtherGroups(entry, args)) {
            return answers.unanswered() == 0 && scriptAcrossGroups(entry, args);
        }
        Args reading = scripts.reading(entry, args);
        CommandEntry reads = reading == null ? null : frontend.commands().find(reading);
        CommandEntry as = reads == null ? entry : entry.as(reads.spec());
        Args words = reading == null || reads == null ? args : reading;
        return toGroup(as, ScriptRights.along(session.account().user(), as, words), group, slot, answers);
    }

    private boolean scriptAcrossGroups(CommandEntry entry, Args args) {
        Pending pending = requests.create(entry);
        beginScript(pending, args);
        crossGroup.submit(
                requests.alone(pending),
                Router.SEVERAL,
                ScriptRights.along(session.account().user(), entry, args));
        return true;
    }

    private void beginScript(Pending pending, Args args) {
        pending.script(scripts.takeSent());
        if (!frontend.monitors().none()) {
            // MONITOR shows the script before the commands that it calls.
            frontend.monitors().publish(client, pending.entry(), args, session.database());
        }
    }

    // -- several groups -----------------------------------------------------------------------------------------

    /** @param target a negative result of {@link Router#groupOf} */
    boolean acrossGroups(CommandEntry entry, Args args, int target) {
        if (crossGroup.isSplit(entry, target, args)) {
            return split(entry, args);
        }
        if (answers.unanswered() > 0) {
            return false;
        }
        scripts.executed(entry);
        Pending pending = requests.alone(requests.create(entry));
        if (entry.spec().mayWait(args)) {
            answers.mayWait(pending, args);
        }
        crossGroup.submit(pending, target, args);
        return true;
    }

    private boolean split(CommandEntry entry, Args args) {
        String problem = router.splitProblem(entry, args);
        if (!problem.isEmpty()) {
            requests.answerError(entry, problem);
            session.commandDone();
            return true;
        }
        Split split = router.split(entry, args);
        boolean isLong = LongCommands.isOne(entry.spec(), args);
        if (submissions.mustWait(entry, split) || isLong && answers.unanswered() > 0) {
            return false;
        }
        Pending whole = requests.create(entry).split(split);
        answers.await(whole);
        if (isLong) {
            answers.alone(whole);
        }
        submissions.submit(split, whole);
        session.commandDone();
        return true;
    }
}
