package dev.balsa.proxy.twophase;

import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.internal.TransactionMessages.BranchPrepare;
import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.internal.TransactionMessages.MissingKeys;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 *     participants, in order of id    prepare ─► prepare ─►             release, to all in parallel
 *     coordinator, the last group                           commit ─►   (the client has its reply)       forget
 *
 * The fixed order of the locks prevents deadlocks. The transaction can abort at any time before the commit is sent. If
 * the commit gets no reply, the proxy asks the coordinator group for the outcome. If the proxy fails, the groups
 * recover the transaction themselves.
 *
 * The participants of a MULTI transaction execute their own commands at the release (see TransactionPlan), so its
 * client also waits for that step.
 *
 * If a script needs keys that it has not declared, the coordinator names them instead of committing, and the
 * transaction starts again with them. Such repetitions run one at a time, because a concurrent script may change the
 * counter or the queue from which the names are derived.
 */
/**
 * The two-phase commit (Gray, "Notes on Data Base Operating Systems", 1978) of one command whose keys belong to several
 * groups. The log of the coordinator group decides the outcome; this class only sends the {@link TransactionMessages}.
 */
final class CrossGroupTransaction {
    private static final int RETRY_MILLIS = 2;
    /** Larger transactions run one at a time. */
    private static final int SMALL_BYTES = 1 << 20;

    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int LARGE_TIMEOUT_MILLIS = 8_000;
    /** How often the keys of a script may turn out to be different. */
    private static final int DISCOVERIES_MAX = 500;

    private final TransactionCoordinator coordinator;
    private final GroupClient client;
    private final CrossGroupCommand command;
    private final Consumer<TransactionResult> then;
    /** The participants, each with the keys that are copied to the coordinator. */
    private final TreeMap<Integer, Set<byte[]>> participants = new TreeMap<>();

    private final List<byte[]> values = new ArrayList<>();
    /** The participants that may hold locks. */
    private final List<Integer> prepared = new ArrayList<>();

    private long deadlineNanos;
    private SlotMap slots;
    private @Nullable WholeDatabases databases;
    /** Null if the coordinator executes everything, with the messages that all cluster versions have. */
    private @Nullable TransactionPlan plan;

    private boolean scriptsMaySpan;
    /** The time at which expiry changes a key that is watched in a participant. */
    private long watchesEndMillis;

    private boolean large;
    private boolean hasTurn;
    /** The keys that the last dry run of a script has accessed. */
    private List<byte[]> discovered = List.of();

    private int discoveries;
    /** The groups that have the scripts of the command, starting with the first coordinator. */
    private final List<Integer> scriptHolders = new ArrayList<>();

    private int coordinatorGroup;
    private long id;
    private long beganMillis;

    CrossGroupTransaction(
            TransactionCoordinator coordinator,
            GroupClient client,
            CrossGroupCommand command,
            Consumer<TransactionResult> then) {
        this.coordinator = coordinator;
        this.client = client;
        this.command = command;
        this.then = then;
        this.slots = client.slots();
    }

    void start() {
        restartTimeout();
        long bytes = LongCommands.bytes(command.args());
        if (bytes > Math.max(SMALL_BYTES, client.limits().crossGroupMaxBytes())) {
            failed("ERR cross-group command exceeds cross-group-max-bytes: give keys that are used together a common"
                    + " hash tag, as in {user1}:name");
        } else if (bytes > SMALL_BYTES && !large) {
            restartAsLarge();
        } else {
            attempt();
        }
    }

    private void restartTimeout() {
        deadlineNanos = client.clock().nanos()
                + TimeUnit.MILLISECONDS.toNanos(client.limits().routeTimeoutMillis());
    }

    private boolean hasTimedOut() {
        return client.clock().nanos() - deadlineNanos > 0;
    }

    private void restartAsLarge() {
        large = true;
        restartInTurn();
    }

    private void restartInTurn() {
        release();
        if (hasTurn) {
            start();
        } else {
            hasTurn = true;
            coordinator.awaitTurn(this::start);
        }
    }

    private void attempt() {
        new SortedKeys(client, command, this::begin, this::failed).start();
    }

    private void begin(List<byte[]> keys) {
        id = coordinator.nextId();
        values.clear();
        participants.clear();
        slots = client.slots();
        databases = command.needsAllGroups() ? new WholeDatabases(client, command) : null;
        if (databases != null) {
            // A group without slots may have received some since the map was read, or receive some before the commit.
            IntStream.concat(IntStream.range(0, slots.count()).map(slots::group), client.groups())
                    .forEach(group -> participants.put(group, new TreeSet<>(Arrays::compare)));
        }
        Stream.concat(keys.stream(), discovered.stream())
                .forEach(key -> participants
                        .computeIfAbsent(slots.groupOf(key), _ -> new TreeSet<>(Arrays::compare))
                        .add(key));
        coordinatorGroup =
                discovered.stream().mapToInt(slots::groupOf).reduce(command.coordinatorGroup(slots), Math::max);
        if (coordinatorGroup == SlotMap.NONE || participants.containsKey(SlotMap.NONE)) {
            failed(SlotMap.NOT_SERVED);
            return;
        }
        participants.remove(coordinatorGroup);
        boolean branches = command.isTransaction() && !participants.isEmpty();
        plan = branches && coordinator.mayUseBranches(client.clock()) ? planBranches(keys) : null;
        watchesEndMillis = Long.MAX_VALUE;
        coordinator.time(
                client,
                coordinatorGroup,
                millis -> {
                    beganMillis = millis;
                    provideScripts();
                },
                this::failed);
    }

    /** @param keys the keys of the command, followed by those that its SORT patterns form */
    private TransactionPlan planBranches(List<byte[]> keys) {
        List<byte[]> needed = Stream.concat(keys.stream().skip(command.keys().size()), discovered.stream())
                .toList();
        TransactionPlan planned = new TransactionPlan(command, slots, coordinatorGroup, needed, scriptsMaySpan);
        participants.values().forEach(own -> own.removeIf(key -> !planned.isCopied(key)));
        return planned;
    }

    private void provideScripts() {
        int group = coordinatorGroup;
        if (scriptHolders.isEmpty()) {
            scriptHolders.add(group);
        }
        if (scriptHolders.contains(group)) {
            prepareNext();
            return;
        }
        new ScriptCopies(
                        client,
                        command,
                        scriptHolders.getFirst(),
                        group,
                        () -> {
                            scriptHolders.add(group);
                            prepareNext();
                        },
                        this::failed)
                .next();
    }

    // -- phase one --------------------------------------------------------------------------------------------------

    private void prepareNext() {
        for (Map.Entry<Integer, Set<byte[]>> participant : participants.entrySet()) {
            if (!prepared.contains(participant.getKey())) {
                prepared.add(participant.getKey());
                prepare(participant.getKey(), participant.getValue());
                return;
            }
        }
        if (databases == null) {
            commit();
        } else {
            databases.read(coordinatorGroup, participants, values, this::commit, this::failed);
        }
    }

    private void prepare(int participant, Set<byte[]> keys) {
        long limit = Math.min(client.limits().crossGroupMaxBytes(), large ? Long.MAX_VALUE : SMALL_BYTES);
        int left = (int) Math.max(
                0, limit - values.stream().mapToLong(word -> word.length).sum());
        Prepare terms =
                new Prepare(id, coordinatorGroup, left, large ? LARGE_TIMEOUT_MILLIS : TIMEOUT_MILLIS, command.scope());
        List<byte[]> message = terms.encode(command.marks(slots, participant), keys);
        if (plan != null) {
            List<Step> steps = plan.steps(participant);
            message = BranchPrepare.encode(
                    message,
                    CrossGroupCommand.branch(steps),
                    client.protocol(),
                    steps.stream().anyMatch(Step::needsMemory));
        }
        client.send(participant, message, response -> {
            switch (response) {
                case Response.Reply(byte[] reply) -> onPrepared(plan == null ? reply : takeWatchesEnd(reply));
                case Response.Refused(Refusal why, var _) -> {
                    prepared.removeLast();
                    onRefused(why);
                }
                case Response.Unknown _ -> retry(GroupClient.UNREACHABLE);
            }
        });
    }

    /** Returns the part of the reply to a branch's prepare that every prepare has. */
    private byte[] takeWatchesEnd(byte[] reply) {
        if (reply[0] == '-' || ReplyBytes.isNil(reply, 0)) {
            return reply;
        }
        int at = ReplyBytes.lineEnd(reply, 0);
        watchesEndMillis = Math.min(watchesEndMillis, ReplyBytes.number(reply, at));
        return ReplyBytes.at(reply, ReplyBytes.lineEnd(reply, at));
    }

    private void onPrepared(byte[] reply) {
        if (reply[0] == '-') {
            if (ErrorCode.NO_TRANSACTIONS.matches(ReplyBytes.errorLine(reply))) {
                prepared.removeLast();
            }
            failed(ReplyBytes.errorLine(reply));
        } else if (ReplyBytes.isNil(reply, 0)) {
            prepared.removeLast();
            abort(new TransactionResult.WatchFailed());
        } else {
            values.addAll(ReplyBytes.bulks(reply, 0));
            prepareNext();
        }
    }

    // -- aborts -----------------------------------------------------------------------------------------------------

    /** Handles an error before the commit. The client gets the error unless it is an {@link ErrorCode}. */
    private void failed(String line) {
        boolean aborted = ErrorCode.ABORTED.matches(line);
        if (aborted) {
            coordinator.forgetTime(coordinatorGroup);
        }
        if (!large && (ErrorCode.TOO_LARGE.matches(line) || aborted && databases != null)) {
            restartAsLarge();
        } else if (aborted || ErrorCode.TRY_AGAIN.matches(line)) {
            retry(GroupClient.UNREACHABLE);
        } else if (plan != null && (ErrorCode.NO_BRANCHES.matches(line) || ErrorCode.UNSUPPORTED.matches(line))) {
            coordinator.onBranchRefused(client.clock());
            retry(GroupClient.UNREACHABLE);
        } else if (ErrorCode.UNDECLARED_KEYS.matches(line)) {
            scriptsMaySpan = true;
            retry(GroupClient.UNREACHABLE);
        } else if (ErrorCode.NO_TRANSACTIONS.matches(line) || ErrorCode.UNSUPPORTED.matches(line)) {
            release();
            // The caller may still send the command to that group alone.
            end(
                    command.fitsOneGroup(slots) ? command.coordinatorGroup(slots) : SlotMap.NONE,
                    new TransactionResult.Unsupported());
        } else {
            String code = discovered.isEmpty() ? "ERR" : "ERR " + ScriptKeys.NON_LOCAL + ":";
            abort(new TransactionResult.Aborted(line.replaceFirst("^" + ErrorCode.TOO_LARGE.line(), code)));
        }
    }

    private void onMissingKeys(MissingKeys missing) {
        if (Arrays.deepEquals(missing.keys().toArray(), discovered.toArray())) {
            retry(GroupClient.UNREACHABLE); // A slot of the coordinator is locked or has migrated.
        } else if (++discoveries > DISCOVERIES_MAX) {
            abort(new TransactionResult.Aborted(missing.errorLine()));
        } else {
            discovered = missing.keys();
            restartInTurn();
        }
    }

    private void onRefused(Refusal why) {
        if (why instanceof Refusal.Migrating) {
            retry(why.errorLine());
        } else {
            abort(new TransactionResult.Aborted(why.errorLine()));
        }
    }

    private void retry(String errorLine) {
        if (hasTimedOut()) {
            abort(new TransactionResult.Aborted(errorLine));
        } else {
            release();
            client.clock().schedule(RETRY_MILLIS, this::attempt);
        }
    }

    private void abort(TransactionResult result) {
        release();
        end(SlotMap.NONE, result);
    }

    // -- phase two --------------------------------------------------------------------------------------------------

    private void commit() {
        CommitRequest.Header header = new CommitRequest.Header(
                id,
                beganMillis,
                client.protocol(),
                client.limits().crossGroupMaxBytes(),
                command.needsMemory(),
                databases != null);
        List<Step> steps = plan == null ? command.steps() : plan.steps(coordinatorGroup);
        List<byte[]> message = header.encode(participants, values, command.words(slots, coordinatorGroup, steps));
        if (plan != null) {
            message = header.withBranches(message, participants.keySet(), watchesEndMillis);
        }
        values.clear();
        client.send(coordinatorGroup, message, response -> {
            switch (response) {
                case Response.Reply(byte[] reply) when reply[0] == '-' -> failed(ReplyBytes.errorLine(reply));
                case Response.Reply(byte[] reply)
                when ReplyBytes.isNil(reply, 0) -> abort(new TransactionResult.WatchFailed());
                case Response.Reply(byte[] reply)
                when MissingKeys.isOne(reply) -> onMissingKeys(MissingKeys.decode(reply));
                case Response.Reply(byte[] reply) -> onCommitted(reply);
                case Response.Refused(Refusal why, var _) -> onRefused(why);
                case Response.Unknown _ -> {
                    restartTimeout();
                    askOutcome();
                }
            }
        });
    }

    private void askOutcome() {
        client.ask(coordinatorGroup, TransactionMessages.outcome(id, beganMillis), reply -> {
            if (ReplyBytes.isNil(reply, 0)) {
                retry(GroupClient.UNREACHABLE);
            } else if (reply[0] == '*') {
                onCommitted(reply);
            } else if (hasTimedOut()) {
                // The participants keep their locks until their own recovery learns the outcome.
                end(coordinatorGroup, new TransactionResult.Unknown("the coordinator group is not responding"));
            } else {
                client.clock().schedule(RETRY_MILLIS, this::askOutcome);
            }
        });
    }

    private void onCommitted(byte[] reply) {
        int from = ReplyBytes.lineEnd(reply, 0);
        byte[] own = ReplyBytes.at(reply, from);
        List<Change> changes = Change.decode(ReplyBytes.bulks(reply, from + own.length));
        TransactionPlan executed = own[0] == '-' || ReplyBytes.isNil(own, 0) ? null : plan;
        Set<Integer> branches = executed == null ? Set.of() : executed.branches();
        long committed = id;
        prepared.clear();
        new CommittedTransaction(client, committed, changes, group -> coordinator.done(client, group, committed))
                .release(coordinatorGroup, List.copyOf(participants.keySet()), branches, replies -> {
                    if (replies.keySet().containsAll(branches)) {
                        replies.put(coordinatorGroup, own);
                        onExecuted(executed == null ? own : executed.merge(replies));
                    } else {
                        end(coordinatorGroup, new TransactionResult.Unknown("the replies of a participant are lost"));
                    }
                });
    }

    private void onExecuted(byte[] own) {
        String error = own[0] == '-' ? ReplyBytes.errorLine(own) : "";
        if (ErrorCode.REPLY_DROPPED.matches(error)) {
            end(coordinatorGroup, new TransactionResult.Unknown("the reply was too large to be cached"));
        } else if (SortPatterns.isSort(command.entry()) && ErrorCode.TRY_AGAIN.matches(error)) {
            retry(error); // The elements of the sorted key have changed.
        } else {
            end(coordinatorGroup, new TransactionResult.Committed(databases == null ? own : databases.merge(own)));
        }
    }

    /** Releases the locks of an aborted attempt. If a message is lost, the groups' transaction recovery does it. */
    private void release() {
        for (int participant : List.copyOf(prepared)) {
            client.ask(participant, TransactionMessages.release(id, participant, List.of()), _ -> {});
        }
        prepared.clear();
    }

    /** @param ranIn the group that removes the client's watches itself */
    private void end(int ranIn, TransactionResult result) {
        for (int i = 0; command.isTransaction() && i < slots.count(); i++) {
            List<byte[]> marks = command.marks(slots, slots.group(i));
            if (marks.size() > 1 && slots.group(i) != ranIn) {
                client.ask(slots.group(i), InternalCommand.UNWATCH.words(marks.subList(1, marks.size())), _ -> {});
            }
        }
        if (hasTurn) {
            coordinator.endTurn(client.clock());
        }
        then.accept(result);
    }
}
