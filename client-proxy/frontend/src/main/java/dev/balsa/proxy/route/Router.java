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
import dev.balsa.proxy.backend.ReadQuorum;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Routes commands to the backends that serve them. One instance per event loop and mode, owned by the loop. */
public final class Router {
    /** Keys of several groups. */
    public static final int SEVERAL = -2;
    /** No keys: the command is for all groups or for the administration backend. */
    public static final int KEYLESS = -3;

    public static final String CROSSSLOT = "CROSSSLOT Keys in request don't hash to the same slot";
    /** Long enough for an election. Cluster-aware clients resend a command that is not answered within two seconds. */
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

    /** The retry deadline for an operation that starts now. */
    public long deadlineNanos() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.routeTimeoutMillis());
    }

    public CommandIndex commands() {
        return commands.get();
    }

    public ClusterMap map() {
        return view.map();
    }

    /** The slot ownership. Every change produces a new object. */
    public SlotMap slots() {
        return view.slots();
    }

    /**
     * The group that serves the command alone, or {@link SlotMap#NONE} (a key's slot is not served), {@link #SEVERAL}
     * or {@link #KEYLESS}. Afterwards {@link #slot()} is the first key's slot, as far as it was needed.
     */
    public int groupOf(CommandEntry entry, Args args) {
        slot = SlotMap.NONE;
        if (entry.singleKeyAt() == 0 && StreamRead.readsGroupFeed(entry.spec(), args)) {
            return KEYLESS;
        }
        SlotMap slots = view.slots();
        return switch (entry.kind()) {
            case KEYED, SPLIT -> slots.single() != SlotMap.NONE ? slots.single() : groupOfKeys(slots, entry, args);
            case ALL_GROUPS ->
                mode == Mode.PLAIN && isAlone(slots) && !killsOnFollower(entry, slots.single())
                        ? slots.single()
                        : KEYLESS;
            case ANY_GROUP -> anyGroup(slots);
            case ONLY_GROUP -> onlyGroup(slots);
            case SESSION, USERS, ADMIN, TRANSACTION, PUBSUB, SEARCH, LABELS -> KEYLESS;
        };
    }

    /** For SCRIPT KILL or FUNCTION KILL, returns the groups whose local followers run a script that no leader knows. */
    public IntStream busyFollowers(CommandEntry entry) {
        return view.map().groups().stream()
                .mapToInt(ClusterMap.Group::id)
                .filter(group -> killsOnFollower(entry, group));
    }

    private boolean killsOnFollower(CommandEntry entry, int group) {
        Backend local = entry.spec().killsScript() ? view.local(group) : null;
        return local != null && local.isBusyAlone() && !view.leadsHere(group);
    }

    /** Returns whether one group can answer for all. A group without slots may receive some at any time. */
    private boolean isAlone(SlotMap slots) {
        return slots.single() != SlotMap.NONE && view.map().groups().size() == 1;
    }

    /** Returns the first of the groups; for a cluster-aware client, the first that this node leads. */
    public int anyGroup(SlotMap slots) {
        for (int i = 0; mode == Mode.CLUSTER && i < slots.count(); i++) {
            if (view.leadsHere(slots.group(i))) {
                return slots.group(i);
            }
        }
        return slots.count() == 0 ? SlotMap.NONE : slots.group(0);
    }

    /** Like {@link #groupOf}, for WATCH or a command that a transaction queues. */
    public int groupInTransaction(CommandEntry entry, Args args) {
        slot = SlotMap.NONE;
        SlotMap slots = view.slots();
        return switch (entry.kind()) {
            case KEYED, SPLIT, TRANSACTION ->
                slots.single() != SlotMap.NONE ? slots.single() : groupOfKeys(slots, entry, args);
            // Only the metadata group may change the definitions of indexes, and other groups would lack the change.
            case SEARCH -> entry.spec().isWrite() && view.map().groups().size() > 1 ? KEYLESS : onlyGroup(slots);
            case ALL_GROUPS, ONLY_GROUP, ANY_GROUP, LABELS -> onlyGroup(slots);
            case SESSION, USERS, ADMIN, PUBSUB -> KEYLESS;
        };
    }

    private int onlyGroup(SlotMap slots) {
        return slots.single() != SlotMap.NONE && (isAlone(slots) || !spansGroups()) ? slots.single() : KEYLESS;
    }

    /**
     * Returns the error for a transaction's command that this process cannot serve, otherwise an empty string. Must be
     * called after {@link #groupInTransaction}.
     */
    public String servedElsewhere(CommandEntry entry, int group, boolean readOnly) {
        if (group == SlotMap.NONE) {
            return SlotMap.NOT_SERVED;
        }
        boolean here = mode == Mode.PLAIN
                || view.leadsHere(group)
                || readOnly && entry.spec().isReadOnly()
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
            // For example EVAL without keys or with an invalid key count: any group can reply.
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
     * Like {@link #submit}, for a request from another frontend. Such a request is never forwarded: it could be queued
     * behind itself on a link, such as the one that a new leader briefly has to its own port.
     */
    public void submitHere(Pending pending, Args args) {
        submit(pending, args, false);
    }

    private void submit(Pending pending, Args args, boolean passesOn) {
        submitTo(backendOf(pending, passesOn), pending, args);
    }

    /** Returns the backend for a request whose slot has not migrated, or null if there is none here. */
    public @Nullable Backend backendOf(Pending pending) {
        return backendOf(pending, false);
    }

    private @Nullable Backend backendOf(Pending pending, boolean passesOn) {
        int group = pending.group();
        Backend backend = pending.ordering().isLeased() ? view.local(group) : null;
        if (backend == null && group != SlotMap.NONE) {
            backend = passesOn ? view.backend(group) : backendOf(group);
        }
        return backend;
    }

    /** Like {@link #submit}, with the backend of the command's group, or null if the group has none. */
    public void submitTo(@Nullable Backend backend, Pending pending, Args args) {
        if (pending.unblocked() != null) {
            answerUnblocked(pending);
        } else if (pending.assumesOneGroup() && !answersForAll(pending.group())) {
            pending.notExecuted(new Refusal.Migrating(0), args);
        } else if (mode == Mode.PLAIN && (backend == null || pending.wasRefused()) && isRemoved(pending.group())) {
            pending.notExecuted(new Refusal.Migrating(Math.max(0, pending.slot())), args);
        } else if (backend != null) {
            assign(backend, pending);
            backend.submit(pending, args);
        } else if (mode == Mode.CLUSTER && pending.group() != SlotMap.NONE) {
            pending.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            fail(pending, SlotMap.NOT_SERVED);
        }
    }

    /** Prepares a request for its submission to the backend. */
    public void assign(Backend backend, Pending pending) {
        pending.servedBy(backend);
        // A cluster-aware client or a frontend is better off retrying on another node.
        pending.outcomeTimeoutMillis(mode == Mode.PLAIN ? limits.resumeWritesMillis() : 0);
    }

    /** A group may have been added since the request was routed, or its frontend may have an outdated map. */
    private boolean answersForAll(int group) {
        SlotMap slots = view.slots();
        return slots.single() == group && (isAlone(slots) || !limits.spansGroups());
    }

    /** Replies to a request that was refused while it was being unblocked, and so is not blocked on any backend. */
    public void answerUnblocked(Pending pending) {
        if (pending.unblocked() == Request.Unblock.ERROR) {
            fail(pending, "UNBLOCKED client unblocked via CLIENT UNBLOCK");
        } else {
            answerNil(pending);
        }
    }

    /**
     * Returns whether this is a blocking XREAD for new entries in a cluster. It is then submitted as a cross-group
     * command, to obtain concrete IDs with which it can resume at the next leader.
     */
    public boolean needsIds(CommandEntry entry, Args args) {
        if (!entry.spec().mayWait(args)
                || !entry.name().equals("xread")
                || !spansGroups()
                || view.map().nodes().size() == 1 && slots().count() == 1) {
            return false;
        }
        StreamRead read = StreamRead.of(args);
        return read.hasRelativeId(args) && !read.hasFeed(args);
    }

    /** Returns the error, without its leading minus, for a request that cannot be split; otherwise empty. */
    public String splitProblem(CommandEntry entry, Args args) {
        return splitter.problem(entry, args);
    }

    /** Splits a request into one part for each group that owns some of its keys. */
    public Split split(CommandEntry entry, Args args) {
        return splitter.split(entry, args, view.slots());
    }

    /** True if cross-group commands are executed on this port. */
    public boolean spansGroups() {
        return mode == Mode.PLAIN && limits.spansGroups();
    }

    /** Returns the coordinator group of a cross-group command, or of a transaction in its internal form. */
    public int coordinatorGroup(Args args) {
        return new CrossGroupCommand(commands(), 0, args).coordinatorGroup(view.slots());
    }

    /** Splits a request whose arguments are all keys into one request per group. */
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

    /** Replies with a nil array, as for a transaction whose watched key has changed. */
    public void answerNil(Pending pending) {
        error.reset();
        error.protocol(pending.protocol()).nilArray();
        pending.reply(error.array(), 0, error.length());
    }

    /**
     * Handles a refusal that is final. Returns false if the request may be resubmitted after {@link Retry#delayMillis}.
     *
     * @param ofFrontend true if the request comes from another frontend, which should try another node instead of
     *     waiting
     */
    public boolean refused(Pending pending, Refusal refusal, Args args, boolean ofFrontend) {
        switch (refusal) {
            case Refusal.Unavailable(String line) -> fail(pending, line);
            case Refusal.NotLeader(String named) -> {
                if (mode == Mode.PLAIN) {
                    return false;
                }
                String leader = named.isEmpty() ? view.leaderAddress(pending.group()) : named;
                if (!ofFrontend && (!isElsewhere(leader) || named.isEmpty() && lacksLeader(pending.group()))) {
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

    private boolean isElsewhere(String leader) {
        return !leader.isEmpty() && !view.isHere(leader);
    }

    /** During an election, the view still names the former leader. */
    private boolean lacksLeader(int group) {
        Backend replica = view.local(group);
        return replica != null && replica.lacksLeader();
    }

    /**
     * Makes a cluster-aware client wait during a leader change, in which this node may be the old or the new leader.
     * The client would report CLUSTERDOWN as an error. MOVED to this same node, or to a former leader that redirects
     * back, would immediately use up its few retries.
     */
    private void awaitLeader(Pending pending) {
        pending.retry().limit(Math.min(LEADER_WAIT_MILLIS, limits.routeTimeoutMillis()));
    }

    /**
     * Returns whether the frontend that sent the command of the last {@link #groupOf} uses an outdated slot map. It
     * then gets an error, because two nodes that forwarded requests to each other could deadlock.
     */
    public boolean hasMoved(int group) {
        return group == SEVERAL || hasMovedOn() && !view.leadsHere(group);
    }

    /** Returns whether this port forwards the slot of the last {@link #groupOf}, because it has migrated. */
    public boolean hasMovedOn() {
        return slot != SlotMap.NONE && passesOn(slot);
    }

    private boolean passesOn(int of) {
        return mode == Mode.CLUSTER && view.passesOn(of);
    }

    /**
     * Reroutes a request whose group does not own a slot that it needs. Returns the same as {@link #groupOf}; a
     * negative value means that the request spans several groups.
     */
    public int reroute(Pending pending, Args args, Refusal.Migrating why) {
        CommandEntry entry = args.count() > 1 && args.is(0, InternalCommand.CONTAINER)
                ? commands().find(args)
                : pending.entry();
        int group = entry == null ? KEYLESS : groupOf(entry, args);
        if (entry != null && CrossGroupCommand.isTransaction(entry) && spansGroups()) {
            CrossGroupCommand all = new CrossGroupCommand(commands(), pending.database(), args);
            boolean fits = all.fitsOneGroup(slots()) || pending.assumesOneGroup() && isAlone(slots());
            group = fits ? all.coordinatorGroup(slots()) : SEVERAL;
        } else if (group == KEYLESS && (entry == null || entry.kind() == CommandEntry.Kind.ADMIN)) {
            // For example a transaction, whose keys are not visible here.
            group = view.slots().groupOf(why.slot());
            slot = why.slot();
        }
        pending.target(group, slot).passOn();
        return group;
    }

    /** Returns the delay before a refused request may be resubmitted, in milliseconds, or -1 to {@link #giveUp}. */
    public long delayMillis(Pending pending, Refusal refusal) {
        return retry.delayMillis(pending, refusal);
    }

    /** Redirects a READONLY client to the leader if the local follower stays busy, as under a series of slot locks. */
    public boolean tryRedirectFromFollower(Pending pending, Refusal refusal, Args args) {
        boolean atFollower = mode == Mode.CLUSTER
                && refusal instanceof Refusal.Busy
                && pending.followerMayServe()
                && !view.leadsHere(pending.group());
        if (atFollower) {
            moved(pending, view.leaderAddress(pending.group()), args);
        }
        return atFollower;
    }

    public void giveUp(Pending pending, Refusal refusal, Args args) {
        if (mode != Mode.CLUSTER || !(refusal instanceof Refusal.NotLeader)) {
            fail(pending, refusal.errorLine());
            return;
        }
        // The local replica may be the only one that has lost its leader.
        String last = view.leaderAddress(pending.group());
        moved(pending, isElsewhere(last) ? last : "", args);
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

    /** Replies with an error; {@code line} has no leading minus. */
    public void fail(Pending pending, String line) {
        error.reset();
        error.error(line);
        pending.reply(error.array(), 0, error.length());
    }

    /** True if a long-running script blocks the group that owns all slots. Nothing is served then, as in Redis. */
    public boolean isBusy() {
        int single = view.slots().single();
        Backend backend = single == SlotMap.NONE ? null : view.backend(single);
        return backend != null && backend.isBusy();
    }

    /**
     * Returns whether the group's backend is out of memory. {@link SlotMap#NONE} means the group that owns all slots.
     */
    public boolean isFull(int group) {
        int asked = group == SlotMap.NONE ? view.slots().single() : group;
        Backend backend = asked == SlotMap.NONE ? null : view.backend(asked);
        return backend != null && backend.isFull();
    }

    /** The backend that serves the group's commands, null if there is none here. */
    public @Nullable Backend backendOf(int group) {
        return mode == Mode.PLAIN ? view.backend(group) : view.local(group);
    }

    /** Returns a value that stays equal for as long as the group's requests go to the same replica in the same way. */
    public Object path(int group) {
        Backend backend = backendOf(group);
        return backend != null && backend.equals(view.local(group)) ? backend : view.leaderAddress(group);
    }

    /** Returns whether the group's requests reach their replica without a link. */
    public boolean isLocal(int group) {
        return path(group) instanceof Backend;
    }

    /** Returns whether a resharding has removed a group, and all its slots are known to have other owners. */
    boolean isRemoved(int group) {
        return group >= 0 && view.map().group(group) == null && view.slots().position(group) == SlotMap.NONE;
    }

    /** Submits a part of a command, which never leaves its group. A removed group has migrated all its slots. */
    public void submitPart(Pending part, Args args) {
        int group = part.group();
        if (isRemoved(group)) {
            part.notExecuted(new Refusal.Migrating(0), args);
            return;
        }
        Backend backend = killsOnFollower(part.entry(), group) ? view.local(group) : backendOf(group);
        if (backend == null) {
            part.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            part.outcomeTimeoutMillis(limits.resumeWritesMillis());
            backend.submit(part, args);
        }
    }

    /** Returns the read quorum of the group's replica in this process. */
    public ReadQuorum readQuorum(int group) {
        Backend backend = group < 0 ? null : view.local(group);
        return backend == null ? ReadQuorum.NONE : backend.readQuorum();
    }

    /** Returns whether the local follower can serve a non-cluster client's command under its lease. */
    public boolean isLeasable(CommandEntry entry, int group) {
        return mode == Mode.PLAIN
                && !entry.writes()
                && readQuorum(group).hasReplicaLease()
                && entry.spec().isLeasable();
    }

    public boolean leadsHere(int group) {
        return view.leadsHere(group);
    }

    /** Returns whether the command must see each slot exactly once, even during a migration. */
    public static boolean visitsEverySlot(CommandEntry entry) {
        return EVERY_SLOT.contains(entry.name());
    }
}
