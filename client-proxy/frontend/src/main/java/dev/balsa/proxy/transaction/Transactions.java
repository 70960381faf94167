package dev.balsa.proxy.transaction;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.command.Caller;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.Requests;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import dev.balsa.proxy.script.ScriptCalls;
import dev.balsa.proxy.script.ScriptReplies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/*
 * Commands are queued here, and EXEC sends them to their group as one command, BALSA EXEC, which is one log entry or
 * part of one. Commands that no group executes (PING, SELECT, PUBLISH, CONFIG, ...) run here, and their replies are
 * interleaved with the group's:
 *
 *     queued    SET a 1 | PING | SELECT 1 | GET b          to the group     BALSA EXEC 0 | 0 3 SET a 1 | 1 2 GET b
 *     reply     +OK       +PONG  +OK        $-1            from the group   *2 +OK $-1
 *
 * The local commands run after the group's, so the group's commands are not interrupted, and the receiver of a
 * published message sees the transaction's writes.
 *
 * WATCH makes the group mark the keys (BALSA WATCH) and stores the IDs of the marks, which are sent with EXEC.
 */

/** MULTI, EXEC, DISCARD, WATCH and UNWATCH of a connection. Owned by the connection's loop. */
public final class Transactions implements ReplySink {
    private static final String FULL = "OOM command not allowed when used memory > 'maxmemory'.";
    private static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";
    private static final String MIXED_SEARCH = "ERR with several groups, a transaction that searches cannot have other"
            + " commands on keys: use a pipeline without MULTI, such as transaction=False in redis-py";
    private static final String BUSY =
            "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
    /** An upper bound on the overhead that EXEC adds to each command. */
    private static final int EACH_BYTES = 64;
    /** During EXEC, a short command takes about 600 bytes of the heap. */
    private static final long COMMANDS_MAX = HeapLimits.AVAILABLE_BYTES / 1000;

    private static final long ARGUMENTS_MAX = 2L * HeapLimits.ARGUMENTS_MAX;
    /** The whole queue must fit into one array. */
    private static final long QUEUED_MAX_BYTES = 1 << 30;

    private enum Awaited {
        NOTHING,
        WATCHED,
        REPLIES
    }

    private final Caller client;
    private final Session session;
    private final Requests requests;
    private final ScriptCalls calls;
    private final Router router;
    private final CrossGroupRouter crossGroupRouter;
    private final List<Queued> queue = new ArrayList<>();
    /** Scripts that the group is assumed to have. */
    private final List<Long> scripts = new ArrayList<>();

    private final WatchedKeys watched;
    /** The number of queued commands whose scripts EXEC has searched for. EXEC is retried after each search. */
    private int searched;

    private boolean aborted;
    /** True if the transaction's keys belong to several groups, or a script may build such keys. */
    private boolean crossGroup;

    private boolean hasGroupCommands;

    /** True if a queued search concerns several groups, so that it cannot be isolated with other commands. */
    private boolean hasOwnSearches;

    private boolean closed;
    private int database;
    private int group = SlotMap.NONE;
    private int slot = SlotMap.NONE;
    private long queuedBytes;
    private long queuedArguments;
    private Awaited awaited = Awaited.NOTHING;

    public Transactions(Caller client, Requests requests, ScriptCalls calls, CrossGroupRouter crossGroupRouter) {
        this.client = client;
        this.session = client.session();
        this.requests = requests;
        this.calls = calls;
        this.crossGroupRouter = crossGroupRouter;
        this.router = crossGroupRouter.router();
        this.watched = new WatchedKeys(client.frontend().heap().watchedKeys);
    }

    /** True if the connection must wait for a reply before it executes anything else. */
    public boolean waits() {
        return awaited != Awaited.NOTHING;
    }

    /** The memory used by the queued commands. */
    public long queuedBytes() {
        return queuedBytes;
    }

    /** Returns whether the frontend executes the command that was queued last. */
    public boolean lastIsOwn() {
        return !queue.isEmpty() && queue.getLast().own();
    }

    /** Returns the database of the next command, which a queued SELECT changes. */
    public int database() {
        return session.isInTransaction() ? database : session.database();
    }

    public int watchedKeys() {
        return watched.size();
    }

    /** Returns whether {@link #execute} handles the command: it belongs to a transaction, or must get a BUSY error. */
    public boolean intercepts(CommandEntry entry) {
        if (canReceiveBusy(entry)) {
            return true;
        }
        if (!session.isInTransaction()) {
            return entry.kind() == CommandEntry.Kind.TRANSACTION;
        }
        return !entry.name().equals("quit") && !entry.name().equals("reset");
    }

    private boolean canReceiveBusy(CommandEntry entry) {
        return router.isBusy() && session.mode() == Mode.PLAIN && !entry.spec().has(CommandFlag.ALLOW_BUSY);
    }

    /** Returns whether {@link #execute} queues the command. */
    public boolean queues(CommandEntry entry) {
        return session.isInTransaction() && intercepts(entry) && entry.kind() != CommandEntry.Kind.TRANSACTION;
    }

    /**
     * Returns false if memory is not available yet or a script is being searched for; the command is decoded again
     * later.
     */
    public boolean mayQueue(CommandEntry entry, Args args) {
        if (queues(entry) && !requests.mayQueue(LongCommands.bytes(args))) {
            return false;
        }
        if (!session.isInTransaction() || !entry.runsScript()) {
            return true;
        }
        int target = router.groupInTransaction(entry, args);
        boolean may = target < 0 || calls.mayGo(entry, args, target);
        crossGroup |= may && target >= 0 && calls.mayNeedOtherGroups(entry, args);
        long script = calls.takeSent();
        if (script != KnownScripts.NONE) {
            scripts.add(script);
        }
        return may;
    }

    /** Returns false if the command must wait; it is decoded again later. */
    public boolean execute(CommandEntry entry, Args args) {
        if (canReceiveBusy(entry)) {
            if (client.outbox().unanswered() > 0) {
                return false; // The running script may be this client's own.
            }
            refuse(entry, rejected(args, BUSY));
            return true;
        }
        switch (entry.name()) {
            case "multi" -> multi(entry);
            case "exec" -> {
                return exec(entry);
            }
            case "discard" -> discard(entry);
            case "watch" -> {
                return watch(entry, args);
            }
            case "unwatch" -> {
                if (session.isInTransaction()) {
                    queue(entry, args, true);
                } else {
                    unwatch();
                    requests.answer(entry, RespWriter::ok);
                }
            }
            default -> enqueue(entry, args);
        }
        return true;
    }

    /** Called for a command that was rejected before dispatch. Returns the error to reply with. */
    public String rejected(Args args, String line) {
        if (args.count() > 0 && args.is(0, "EXEC")) {
            end();
            String why = line.startsWith("ERR ") ? line.substring("ERR ".length()) : line;
            return "EXECABORT Transaction discarded because of: " + why;
        }
        aborted |= session.isInTransaction();
        return line;
    }

    private void multi(CommandEntry entry) {
        if (session.isInTransaction()) {
            refuse(entry, "ERR MULTI calls can not be nested");
            return;
        }
        session.inTransaction(true);
        database = session.database();
        requests.answer(entry, RespWriter::ok);
    }

    private void discard(CommandEntry entry) {
        if (!session.isInTransaction()) {
            refuse(entry, "ERR DISCARD without MULTI");
            return;
        }
        end();
        requests.answer(entry, RespWriter::ok);
    }

    // -- the queue ----------------------------------------------------------------------------------------------

    private void enqueue(CommandEntry entry, Args args) {
        String problem = entry.spec().has(CommandFlag.NO_MULTI) ? "ERR Command not allowed inside a transaction" : "";
        boolean own = InTransaction.serves(entry) && !GroupEnvelope.isOne(args) && !GroupEnvelope.hasOrigin(args);
        own |= isSearchOfAllGroups(entry, args);
        if (problem.isEmpty() && (own ? InTransaction.searches(entry) && hasGroupCommands : hasOwnSearches)) {
            problem = MIXED_SEARCH;
        }
        if (problem.isEmpty() && !own) {
            problem = target(entry, args);
        }
        if (problem.isEmpty() && router.isFull(group)) {
            problem = FULL; // For any command, because the queue itself uses memory.
        }
        long max = Math.min(requests.longestBytes(), QUEUED_MAX_BYTES);
        if (problem.isEmpty() && queuedBytes + LongCommands.bytes(args) + EACH_BYTES > max) {
            problem = "ERR more than " + max + " bytes are queued";
        }
        if (problem.isEmpty() && (queue.size() >= COMMANDS_MAX || queuedArguments + args.count() > ARGUMENTS_MAX)) {
            problem = "ERR the heap size (-Xmx) limits a transaction to " + COMMANDS_MAX + " commands and "
                    + ARGUMENTS_MAX + " arguments";
        }
        if (!problem.isEmpty()) {
            aborted = true;
            refuse(entry, problem);
            return;
        }
        queue(entry, args, own);
    }

    private boolean isSearchOfAllGroups(CommandEntry entry, Args args) {
        return entry.kind() == CommandEntry.Kind.SEARCH
                && !entry.spec().isWrite()
                && router.groupInTransaction(entry, args) == Router.KEYLESS;
    }

    private void queue(CommandEntry entry, Args args, boolean own) {
        hasGroupCommands |= !own;
        hasOwnSearches |= own && InTransaction.searches(entry);
        Args kept = RequestBytes.copy(args);
        queue.add(new Queued(entry, kept, database, session.account().user(), own, ""));
        queuedBytes += LongCommands.bytes(kept) + EACH_BYTES;
        queuedArguments += kept.count();
        if (entry.name().equals("select")) {
            long index = args.number(1);
            boolean good = index >= 0 && index < client.frontend().settings().databases();
            database = good ? (int) index : database;
        }
        requests.answer(entry, reply -> reply.simple("QUEUED"));
    }

    /** Determines the command's group. Returns the error if it cannot run in this transaction, otherwise empty. */
    private String target(CommandEntry entry, Args args) {
        boolean runs = entry.spec().isWrite() || entry.spec().isReadOnly();
        int found = runs ? router.groupInTransaction(entry, args) : Router.KEYLESS;
        if (found == Router.KEYLESS
                && !(runs
                        && router.spansGroups()
                        && entry.kind() != CommandEntry.Kind.ADMIN
                        && entry.kind() != CommandEntry.Kind.SEARCH
                        && entry.kind() != CommandEntry.Kind.LABELS)) {
            return "ERR " + entry.name().toUpperCase(Locale.ROOT).replace('|', ' ')
                    + " is not supported inside a transaction";
        }
        if (found == Router.SEVERAL || found == Router.KEYLESS || others(found)) {
            crossGroup = true;
            return router.spansGroups() ? "" : Router.CROSSSLOT;
        }
        String elsewhere = router.servedElsewhere(entry, found, session.readOnly());
        if (elsewhere.isEmpty()) {
            group = found;
            slot = slot == SlotMap.NONE ? router.slot() : slot;
        }
        return elsewhere;
    }

    private boolean others(int found) {
        return group != SlotMap.NONE && group != found || watched.anyOutside(found);
    }

    // -- EXEC ---------------------------------------------------------------------------------------------------

    private boolean exec(CommandEntry entry) {
        if (!session.isInTransaction()) {
            refuse(entry, "ERR EXEC without MULTI");
            return true;
        }
        if (aborted) {
            end();
            refuse(entry, ABORTED);
            return true;
        }
        if (client.outbox().unanswered() > 0 && queue.stream().anyMatch(Queued::own)) {
            return false;
        }
        denyAgain();
        if (crossGroup || watched.anyOutside(watched.group())) {
            return execCrossGroup();
        }
        int to = group == SlotMap.NONE ? watched.group() : group;
        boolean woven = queue.stream().anyMatch(Queued::own);
        if (to == SlotMap.NONE) {
            if (client.outbox().unanswered() > 0) {
                return false;
            }
            session.inTransaction(false);
            awaited = Awaited.REPLIES;
            notifyMonitors();
            runOwn(requests.exec(entry, this), new byte[0]);
            return true;
        }
        if (woven && client.outbox().unanswered() > 0) {
            return false;
        }
        Args whole = toOne();
        CommandEntry inner = client.frontend().commands().find(whole);
        if (inner == null) {
            throw new IllegalStateException("the command table lacks " + whole.text(0) + ' ' + whole.text(1));
        }
        awaited = woven ? Awaited.REPLIES : Awaited.NOTHING;
        session.inTransaction(false);
        if (requests.pauses(inner) || !requests.toGroup(inner, whole, to, slot, sink())) {
            awaited = Awaited.NOTHING;
            session.inTransaction(true);
            return false;
        }
        notifyMonitors();
        // The group releases the watch marks itself.
        watched.clear();
        if (!woven) {
            forget();
        }
        return true;
    }

    /** Executes a transaction whose keys belong to several groups. */
    private boolean execCrossGroup() {
        CommandEntry inner = client.frontend().commands().find(InternalCommand.EXEC.fullName());
        if (inner == null || client.outbox().unanswered() > 0 || requests.pauses(inner)) {
            return false;
        }
        Args whole = toOne();
        int home = router.coordinatorGroup(whole);
        for (; searched < queue.size(); searched++) {
            Queued one = queue.get(searched);
            if (one.entry().runsScript()) {
                if (!calls.mayGo(one.entry(), one.args(), home)) {
                    return false;
                }
                scripts.add(calls.takeSent());
            }
        }
        boolean woven = queue.stream().anyMatch(Queued::own);
        awaited = woven ? Awaited.REPLIES : Awaited.NOTHING;
        session.inTransaction(false);
        Pending pending = requests.exec(inner, sink());
        notifyMonitors();
        watched.clear();
        if (!woven) {
            forget();
        }
        crossGroupRouter.submit(pending, Router.SEVERAL, whole);
        return true;
    }

    private ReplySink sink() {
        return scripts.isEmpty()
                ? this
                : new ScriptReplies(this, scripts, client.loop().scripts());
    }

    private void notifyMonitors() {
        if (!client.frontend().monitors().none()) {
            queue.forEach(one -> client.frontend().monitors().publish(client, one.entry(), one.args(), one.database()));
        }
    }

    /** The user's rules may have changed since the commands were queued. */
    private void denyAgain() {
        Account as = session.account();
        for (int i = 0; i < queue.size(); i++) {
            Queued one = queue.get(i);
            String denied = one.denied().isEmpty()
                    ? AccessCheck.deniedAtExec(client, as.user(), one.entry(), one.args(), one.database())
                    : null;
            queue.set(i, denied == null ? one.as(as.user()) : one.deny(denied));
            as = InTransaction.accountAfter(one.args(), as, client.frontend().users());
        }
    }

    /** Encodes the queue as one command for the group. */
    private Args toOne() {
        RequestBuilder words = new RequestBuilder();
        boolean reads = watched.isEmpty()
                && queue.stream()
                        .allMatch(one -> one.own() || one.entry().spec().isReadOnly());
        watched.appendTo(words);
        boolean denied = Queued.append(queue, words);
        return words.request(
                reads ? InternalCommand.EXEC_READ : denied ? InternalCommand.EXEC : InternalCommand.EXEC_FREE);
    }

    /**
     * Executes the commands that the group has not, then replies to EXEC.
     *
     * @param replies the group's replies, concatenated
     */
    private void runOwn(Pending pending, byte[] replies) {
        int protocol = session.protocol();
        List<InTransaction.Command> own = queue.stream()
                .filter(one -> one.own() && one.denied().isEmpty())
                .map(one -> new InTransaction.Command(one.entry(), one.args()))
                .toList();
        new InTransaction(client, requests, own, () -> {
                    awaited = Awaited.NOTHING;
                    RespWriter reply = new RespWriter(256).protocol(protocol);
                    weave(replies, own.iterator(), reply);
                    List<byte[]> untracked = readAfterTracking();
                    forget();
                    if (closed) {
                        end();
                    }
                    client.outbox().replied(pending, reply.array(), 0, reply.length());
                    Tracking tracking = client.trackingOrNull();
                    if (tracking != null) {
                        tracking.readUntracked(untracked);
                    }
                })
                .start();
    }

    /** The keys read after a queued CLIENT TRACKING or CACHING. The group read them before that command took effect. */
    private List<byte[]> readAfterTracking() {
        List<byte[]> keys = new ArrayList<>();
        KeyNames names = new KeyNames();
        boolean changesTracking = false;
        for (Queued one : queue) {
            String name = one.entry().name();
            changesTracking |= name.equals("client|tracking") || name.equals("client|caching");
            if (changesTracking && !one.own() && Tracking.mayRead(one.entry())) {
                names.addTo(keys, one.entry(), one.args());
            }
        }
        return keys;
    }

    /** Writes the replies of all queued commands in queue order. */
    private void weave(byte[] replies, Iterator<InTransaction.Command> own, RespWriter to) {
        RespReplyDecoder decoder = new RespReplyDecoder();
        int at = 0;
        to.array(queue.size());
        for (Queued one : queue) {
            if (!one.denied().isEmpty()) {
                to.error(one.denied());
            } else if (one.own()) {
                byte[] reply = own.next().reply();
                to.raw(reply, 0, reply.length);
            } else {
                int length = decoder.decode(replies, at, replies.length);
                to.raw(replies, at, length);
                at += length;
            }
        }
    }

    // -- WATCH --------------------------------------------------------------------------------------------------

    private boolean watch(CommandEntry entry, Args args) {
        if (session.isInTransaction()) {
            refuse(entry, "ERR WATCH inside MULTI is not allowed");
            return true;
        }
        if (client.outbox().unanswered() > 0) {
            return false;
        }
        int found = router.groupInTransaction(entry, args);
        boolean apart = found < 0 || others(found);
        String refusal = found == SlotMap.NONE
                ? SlotMap.NOT_SERVED
                : apart && !router.spansGroups() ? Router.CROSSSLOT : watched.refusal(args);
        if (!refusal.isEmpty()) {
            refuse(entry, refusal);
            return true;
        }
        if (found < 0 || args.count() > 2 && router.spansGroups()) {
            // A slot migration may move some of the keys in the meantime.
            awaited = Awaited.WATCHED;
            watched.askEach(
                    router, requests.exec(entry, this), client.frontend().commands(), router.parts(args));
            return true;
        }
        Args inner = watched.ask(session.database(), args, found);
        if (inner == null) {
            requests.answer(entry, RespWriter::ok);
            return true;
        }
        CommandEntry innerEntry = client.frontend().commands().find(inner);
        awaited = Awaited.WATCHED;
        if (innerEntry == null || !requests.toGroup(innerEntry, inner, found, router.slot(), this)) {
            throw new IllegalStateException("WATCH cannot be sent although nothing is in flight");
        }
        return true;
    }

    private void unwatch() {
        watched.groups().forEach(each -> sendCommand(watched.release(each), each));
        watched.clear();
    }

    /** Sends a command and ignores its reply. */
    private void sendCommand(Args args, int to) {
        CommandEntry entry = client.frontend().commands().find(args);
        Backend backend = router.backendOf(to);
        if (entry != null && backend != null) {
            Pending pending = new Pending(
                    ReplySink.DISCARD, Sender.internal(client.loop().loop(), database, 2, client.id()), entry);
            backend.submit(pending.target(to, SlotMap.NONE), args);
        }
    }

    private void refuse(CommandEntry entry, String line) {
        requests.answer(entry, reply -> reply.error(line));
    }

    // -- replies ------------------------------------------------------------------------------------------------

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (awaited == Awaited.REPLIES && bytes[offset] == '*' && bytes[offset + 1] != '-') {
            runOwn(pending, Arrays.copyOfRange(bytes, ReplyBytes.lineEnd(bytes, offset), offset + length));
        } else if (waits()) {
            // Nothing else is in flight.
            byte[] reply = reply(bytes, offset, length);
            if (closed) {
                end();
            }
            client.outbox().replied(pending, reply, 0, reply.length);
        } else if (ReplyBytes.isOutOfMemory(bytes, offset, length)) {
            byte[] reply = bytes("-EXECABORT Transaction discarded because of: " + text(bytes, offset + 1, length - 1));
            client.outbox().replied(pending, reply, 0, reply.length);
        } else {
            client.outbox().replied(pending, bytes, offset, length);
        }
    }

    @Override
    public void refused(Pending pending, Refusal refusal, Args args) {
        client.outbox().refused(pending, refusal, args);
    }

    @Override
    public void unknown(Pending pending, String reason) {
        awaited = Awaited.NOTHING;
        client.outbox().unknown(pending, reason);
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
    }

    /** Converts the awaited reply into the reply for the client. */
    private byte[] reply(byte[] bytes, int offset, int length) {
        Awaited was = awaited;
        awaited = Awaited.NOTHING;
        RespWriter reply = new RespWriter(256).protocol(session.protocol());
        boolean array = bytes[offset] == '*' && bytes[offset + 1] != '-';
        if (was == Awaited.WATCHED && array) {
            watched.marked(text(bytes, offset, length).split("\r\n"));
            reply.ok();
        } else {
            reply.raw(bytes, offset, length);
        }
        if (was == Awaited.REPLIES) {
            forget();
        }
        return reply.copy();
    }

    // -- cleanup ------------------------------------------------------------------------------------------------

    /** Called when the connection closes. A watch mark that is being set is released once its reply arrives. */
    public void close() {
        closed = true;
        watched.close();
        if (!waits()) {
            end();
        }
    }

    /** Discards the queue and the watched keys, for DISCARD, RESET and a closed connection. */
    public void end() {
        session.inTransaction(false);
        unwatch();
        forget();
    }

    private void forget() {
        queue.clear();
        scripts.clear();
        searched = 0;
        queuedBytes = 0;
        queuedArguments = 0;
        aborted = false;
        crossGroup = false;
        hasGroupCommands = false;
        hasOwnSearches = false;
        group = SlotMap.NONE;
        slot = SlotMap.NONE;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
