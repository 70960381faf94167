package dev.balsa.proxy.route;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.Keys;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import dev.balsa.proxy.twophase.SortPatterns;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Brings commands to the backends that serve them. One per event loop and mode, owned by the loop. */
public final class Router {
    /** Keys of several groups. */
    public static final int SEVERAL = -2;
    /** No keys: all groups, or the administration. */
    public static final int KEYLESS = -3;

    public static final String CROSSSLOT = "CROSSSLOT Keys in request don't hash to the same slot";
    /** Enough for an election; cluster-aware clients send a command again that is not answered in two seconds. */
    private static final long LEADER_WAIT_MILLIS = 1_000;

    private static final Set<String> EVERY_SLOT = Set.of("dbsize", "keys", "flushdb", "flushall");

    private final Mode mode;
    private final ClusterView view;
    private final Supplier<CommandIndex> commands;
    private final Retry retry;
    private final RouteLimits limits;
    private final Keys keys = new Keys();
    private final RespWriter error = new RespWriter(128);
    private final MultiKeySplitter splitter;
    private int slot;

    public Router(Mode mode, ClusterView view, Supplier<CommandIndex> commands, RouteLimits limits) {
        this.mode = mode;
        this.view = view;
        this.commands = commands;
        this.retry = new Retry(limits);
        this.limits = limits;
        this.splitter = new MultiKeySplitter(keys);
    }

    public Mode mode() {
        return mode;
    }

    public RouteLimits limits() {
        return limits;
    }

    /** Until when what begins now is tried again. */
    public long deadlineNanos() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.routeTimeoutMillis());
    }

    public CommandIndex commands() {
        return commands.get();
    }

    public ClusterMap map() {
        return view.map();
    }

    /** Which group has which slots; another object whenever that has changed. */
    public SlotMap slots() {
        return view.slots();
    }

    /**
     * The group that serves the command alone, or {@link SlotMap#NONE} (a key's slot is not served), {@link #SEVERAL}
     * or {@link #KEYLESS}. Afterwards {@link #slot()} is the first key's slot, as far as it was needed.
     */
    public int groupOf(CommandEntry entry, Args args) {
        slot = SlotMap.NONE;
        SlotMap slots = view.slots();
        return switch (entry.kind()) {
            case KEYED, SPLIT -> slots.single() != SlotMap.NONE ? slots.single() : groupOfKeys(slots, entry, args);
            case ALL_GROUPS -> mode == Mode.PLAIN && isAlone(slots, entry) ? slots.single() : KEYLESS;
            case ANY_GROUP -> anyGroup(slots);
            case ONLY_GROUP -> slots.single() != SlotMap.NONE ? slots.single() : KEYLESS;
            case SESSION, USERS, ADMIN, TRANSACTION, PUBSUB -> KEYLESS;
        };
    }

    /** Whether one group answers for all. Another one that has no slots may get some at any moment. */
    private boolean isAlone(SlotMap slots, CommandEntry entry) {
        return slots.single() != SlotMap.NONE && (view.map().groups().size() == 1 || !visitsEverySlot(entry));
    }

    /** The first, for a cluster-aware client the first that is led here. */
    public int anyGroup(SlotMap slots) {
        for (int i = 0; mode == Mode.CLUSTER && i < slots.count(); i++) {
            if (view.leadsHere(slots.group(i))) {
                return slots.group(i);
            }
        }
        return slots.count() == 0 ? SlotMap.NONE : slots.group(0);
    }

    /** As {@link #groupOf}, for a command that a transaction queues, or WATCH. */
    public int groupInTransaction(CommandEntry entry, Args args) {
        slot = SlotMap.NONE;
        SlotMap slots = view.slots();
        return switch (entry.kind()) {
            case KEYED, SPLIT, TRANSACTION ->
                slots.single() != SlotMap.NONE ? slots.single() : groupOfKeys(slots, entry, args);
            case ALL_GROUPS, ONLY_GROUP, ANY_GROUP -> slots.single() != SlotMap.NONE ? slots.single() : KEYLESS;
            case SESSION, USERS, ADMIN, PUBSUB -> KEYLESS;
        };
    }

    /**
     * The error line for a command of a transaction that this process cannot serve, after {@link #groupInTransaction};
     * else empty.
     */
    public String servedElsewhere(CommandEntry entry, int group, boolean readOnly) {
        if (group == SlotMap.NONE) {
            return SlotMap.NOT_SERVED;
        }
        boolean here = mode == Mode.PLAIN || view.leadsHere(group) || readOnly && entry.spec().isReadOnly()
                || slot != SlotMap.NONE && view.passesOn(slot);
        if (here) {
            return "";
        }
        String leader = view.leaderAddress(group);
        int of = slot == SlotMap.NONE ? Math.max(0, view.slots().nextSlot(group, 0)) : slot;
        return leader.isEmpty() ? SlotMap.NOT_SERVED : "MOVED " + of + " " + leader;
    }

    private int groupOfKeys(SlotMap slots, CommandEntry entry, Args args) {
        if (entry.singleKeyAt() > 0) {
            slot = Slots.slot(args, entry.singleKeyAt());
            return slots.groupOf(slot);
        }
        keys.find(entry.spec(), args);
        if (keys.count() == 0) {
            // Such as EVAL without keys, or a count of keys that is none: any group can tell.
            return slots.count() == 0 ? SlotMap.NONE : slots.group(0);
        }
        slot = Slots.slot(args, keys.get(0));
        int group = slots.groupOf(slot);
        for (int i = 1; i < keys.count(); i++) {
            if (slots.groupOf(Slots.slot(args, keys.get(i))) != group) {
                return SEVERAL;
            }
        }
        return SortPatterns.isSort(entry) && SortPatterns.refusal(slots, args, group) != null ? SEVERAL : group;
    }

    /** The first key's slot, as the last {@link #groupOf} found it, or {@link SlotMap#NONE}. */
    public int slot() {
        return slot;
    }

    /** Submits a command to the one group that its target names. */
    public void submit(Pending pending, Args args) {
        submit(pending, args, pending.isPassedOn() || pending.slot() != SlotMap.NONE && passesOn(pending.slot()));
    }

    /**
     * As {@link #submit}, for what another front has sent. That is never passed on: it could come to stand behind
     * itself on a link, such as the one that a new leader has to its own port for a moment.
     */
    public void submitHere(Pending pending, Args args) {
        submit(pending, args, false);
    }

    private void submit(Pending pending, Args args, boolean passesOn) {
        if (pending.unblocked() != null) {
            answerUnblocked(pending);
            return;
        }
        int group = pending.group();
        Backend backend = group == SlotMap.NONE ? null : passesOn ? view.backend(group) : backendOf(group);
        if (backend != null) {
            pending.servedBy(backend);
            // A cluster-aware client, or a front, is better off asking another node.
            pending.outcomeTimeoutMillis(mode == Mode.PLAIN ? limits.resumeWritesMillis() : 0);
            backend.submit(pending, args);
        } else if (mode == Mode.CLUSTER && group != SlotMap.NONE) {
            pending.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            fail(pending, SlotMap.NOT_SERVED);
        }
    }

    /** It was refused while its waiting was ended: it waits nowhere. */
    public void answerUnblocked(Pending pending) {
        if (pending.unblocked() == Request.Unblock.ERROR) {
            fail(pending, "UNBLOCKED client unblocked via CLIENT UNBLOCK");
        } else {
            answerNil(pending);
        }
    }

    /**
     * Whether it is an XREAD that waits for what is new, in a cluster: then it is submitted as a cross-group command,
     * to learn ids with which it can go on at the next leader.
     */
    public boolean needsIds(CommandEntry entry, Args args) {
        if (!entry.spec().mayWait(args) || !entry.name().equals("xread") || !spansGroups()
                || view.map().nodes().size() == 1 && slots().count() == 1) {
            return false;
        }
        StreamRead read = StreamRead.of(args);
        return read.hasRelativeId(args) && !read.hasFeed(args);
    }

    /** The error line for a request that cannot be split, without its minus, else empty. */
    public String splitProblem(CommandEntry entry, Args args) {
        return splitter.problem(entry, args);
    }

    /** The parts of a request, one for each group that it has keys of. */
    public Split split(CommandEntry entry, Args args) {
        return splitter.split(entry, args, view.slots());
    }

    /** Whether commands run here whose keys belong to several groups. */
    public boolean spansGroups() {
        return mode == Mode.PLAIN && limits.spansGroups();
    }

    /** The group that runs a command, or a transaction as a group gets it, with keys of several groups. */
    public int coordinatorGroup(Args args) {
        return new CrossGroupCommand(commands(), 0, args).coordinatorGroup(view.slots());
    }

    /** A request that has keys only, cut into one for each group. */
    public SortedMap<Integer, Args> parts(Args args) {
        TreeMap<Integer, Args> parts = new TreeMap<>();
        for (int i = 1; i < args.count(); i++) {
            int group = view.slots().groupOf(Slots.slot(args, i));
            Args part = parts.get(group);
            if (part == null) {
                part = new Args();
                part.reset(args.array());
                part.add(args.offset(0), args.length(0));
                parts.put(group, part);
            }
            part.add(args.offset(i), args.length(i));
        }
        parts.replaceAll((_, part) -> RequestBytes.copy(part));
        return parts;
    }

    /** Answers that nothing has run, because a watched key has changed. */
    public void answerNil(Pending pending) {
        error.reset();
        error.protocol(pending.protocol()).nilArray();
        pending.reply(error.array(), 0, error.length());
    }

    /**
     * Deals with a refusal that is final. False: the request may be submitted again, after {@link Retry#delayMillis}.
     *
     * @param ofFrontend whether another front has sent it, which is better off asking another node than waiting here
     */
    public boolean refused(Pending pending, Refusal refusal, Args args, boolean ofFrontend) {
        switch (refusal) {
            case Refusal.Unavailable(String line) -> fail(pending, line);
            case Refusal.NotLeader(String named) -> {
                if (mode == Mode.PLAIN) {
                    return false;
                }
                String leader = named.isEmpty() ? view.leaderAddress(pending.group()) : named;
                if (!ofFrontend && (leader.isEmpty() || view.isHere(leader))) {
                    awaitLeader(pending);
                    return false;
                }
                moved(pending, leader, args);
            }
            case Refusal.Busy _, Refusal.Migrating _ -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Between two leaders, of which this node may be either, a cluster-aware client waits: it would pass CLUSTERDOWN on
     * as an error, and MOVED to this very node would use up its few tries at once.
     */
    private void awaitLeader(Pending pending) {
        if (pending.deadlineNanos() == 0) {
            long millis = Math.min(LEADER_WAIT_MILLIS, limits.routeTimeoutMillis());
            pending.deadlineNanos(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    /**
     * Whether a front that sent the command of the last {@link #groupOf} goes by slots that have moved. It is told so:
     * two nodes that passed requests on to each other would wait for each other's replies for ever.
     */
    public boolean hasMoved(int group) {
        return group == SEVERAL || slot != SlotMap.NONE && passesOn(slot) && !view.leadsHere(group);
    }

    private boolean passesOn(int of) {
        return mode == Mode.CLUSTER && view.passesOn(of);
    }

    /**
     * A group does not hold a slot that a request needs: finds out anew where it goes. As {@link #groupOf}; below 0 the
     * request is for several groups by now.
     */
    public int reroute(Pending pending, Args args, Refusal.Migrating why) {
        CommandEntry entry = args.count() > 1 && args.is(0, InternalCommand.CONTAINER) ? commands().find(args)
                : pending.entry();
        int group = entry == null ? KEYLESS : groupOf(entry, args);
        if (entry != null && CrossGroupCommand.isTransaction(entry) && spansGroups()) {
            CrossGroupCommand all = new CrossGroupCommand(commands(), pending.database(), args);
            int home = all.coordinatorGroup(slots());
            boolean one = !all.needsAllGroups() && all.steps().stream().noneMatch(SortPatterns::hasAny)
                    && all.keys().stream().allMatch(key -> slots().groupOf(key) == home);
            group = one ? home : SEVERAL;
        } else if (group == KEYLESS && (entry == null || entry.kind() == CommandEntry.Kind.ADMIN)) {
            // A transaction, say, whose keys are not seen here.
            group = view.slots().groupOf(why.slot());
            slot = why.slot();
        }
        pending.target(group, slot).passOn();
        return group;
    }

    /** Milliseconds until a refused request may be submitted again, or -1: it is time to {@link #giveUp}. */
    public long delayMillis(Pending pending, Refusal refusal) {
        return retry.delayMillis(pending, refusal);
    }

    public void giveUp(Pending pending, Refusal refusal) {
        boolean unled = mode == Mode.CLUSTER && refusal instanceof Refusal.NotLeader;
        fail(pending, unled ? SlotMap.NOT_SERVED : refusal.errorLine());
    }

    private void moved(Pending pending, String leader, Args args) {
        if (leader.isEmpty()) {
            fail(pending, SlotMap.NOT_SERVED);
            return;
        }
        int of = pending.slot() != SlotMap.NONE ? pending.slot() : slotOf(pending, args);
        fail(pending, "MOVED " + of + " " + leader);
    }

    private int slotOf(Pending pending, Args args) {
        keys.find(pending.entry().spec(), args);
        if (keys.count() > 0) {
            return Slots.slot(args, keys.get(0));
        }
        return Math.max(0, view.slots().nextSlot(pending.group(), 0));
    }

    /** Answers with an error; {@code line} comes without the minus. */
    public void fail(Pending pending, String line) {
        error.reset();
        error.error(line);
        pending.reply(error.array(), 0, error.length());
    }

    /** Whether a script has run for long in the group that has all slots: then nothing is served, as in Redis. */
    public boolean isBusy() {
        int single = view.slots().single();
        Backend backend = single == SlotMap.NONE ? null : view.backend(single);
        return backend != null && backend.isBusy();
    }

    /** Whether memory is full where the group is served; {@link SlotMap#NONE}: where all groups are one. */
    public boolean isFull(int group) {
        int asked = group == SlotMap.NONE ? view.slots().single() : group;
        Backend backend = asked == SlotMap.NONE ? null : view.backend(asked);
        return backend != null && backend.isFull();
    }

    /** The backend that serves the group's commands, null if there is none here. */
    public @Nullable Backend backendOf(int group) {
        return mode == Mode.PLAIN ? view.backend(group) : view.local(group);
    }

    /** Submits a part of a command, which never leaves its group. */
    public void submitPart(Pending part, Args args) {
        Backend backend = backendOf(part.group());
        if (backend == null) {
            part.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            backend.submit(part, args);
        }
    }

    public boolean leadsHere(int group) {
        return view.leadsHere(group);
    }

    /** Whether the command must see each slot exactly once, also during a migration. */
    public static boolean visitsEverySlot(CommandEntry entry) {
        return EVERY_SLOT.contains(entry.name());
    }
}
