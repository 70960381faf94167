package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import dev.balsa.proxy.twophase.SortPatterns;
import dev.balsa.proxy.twophase.TransactionCoordinator;
import dev.balsa.proxy.twophase.TransactionResult;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Chooses how to execute a command that no single group serves. Each event loop has one instance per mode. */
public final class CrossGroupRouter {
    /** The time for which commands are split without trying a transaction after a group has refused one. */
    private static final long UNSUPPORTED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Router router;
    private final Backend admin;
    private final TransactionCoordinator coordinator =
            new TransactionCoordinator(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2));
    private long unsupportedNanos = System.nanoTime() - UNSUPPORTED_NANOS;

    public CrossGroupRouter(Router router, Backend admin) {
        this.router = router;
        this.admin = admin;
    }

    public Router router() {
        return router;
    }

    /** Returns whether a command that no single group serves should go through {@link Router#split}. */
    public boolean isSplit(CommandEntry entry, int target, Args args) {
        return target == Router.SEVERAL
                && entry.kind() == CommandEntry.Kind.SPLIT
                && router.mode() == Mode.PLAIN
                && !staysWhole(entry, args);
    }

    /** Returns whether a command that could be split by group runs atomically instead. */
    private boolean staysWhole(CommandEntry entry, Args args) {
        boolean wanted = entry.name().equals("mset")
                ? args.count() % 2 == 1
                : router.limits().splitsNothing()
                        && (entry.kind() == CommandEntry.Kind.SPLIT
                                || entry.name().startsWith("flush"));
        return wanted && mayRunTransaction(args);
    }

    /** Returns whether a script with these arguments should run as a transaction if it builds key names. */
    public boolean mayFetchKeys(Args args) {
        return router.slots().single() == SlotMap.NONE && !ScriptKeys.shareHashTag(args) && mayRunTransaction(args);
    }

    private boolean mayRunTransaction(Args args) {
        return router.spansGroups()
                && System.nanoTime() - unsupportedNanos >= UNSUPPORTED_NANOS
                && LongCommands.bytes(args) <= router.limits().crossGroupMaxBytes();
    }

    /** Submits a command that no single group serves; nothing else of the connection is in flight meanwhile. */
    public void submit(Pending pending, int target, Args args) {
        if (target == SlotMap.NONE) {
            router.fail(pending, SlotMap.NOT_SERVED);
            return;
        }
        if (target == Router.KEYLESS && StreamRead.readsGroupFeed(pending.spec(), args)) {
            submitToAdmin(pending, args);
            return;
        }
        boolean spans = target == Router.SEVERAL || pending.entry().kind() == CommandEntry.Kind.ONLY_GROUP;
        if (spans && router.spansGroups() || staysWhole(pending.entry(), args)) {
            span(pending, RequestBytes.copy(args));
            return;
        }
        switch (pending.entry().kind()) {
            // A cluster-aware client knows the slot owners and splits its commands itself.
            case SPLIT, KEYED -> router.fail(pending, crossSlot(pending.entry(), args));
            case ANY_GROUP -> router.submit(pending.target(router.anyGroup(router.slots()), SlotMap.NONE), args);
            case ALL_GROUPS -> new EveryGroup(router, pending).start(groupsInView(), args);
            case ONLY_GROUP ->
                router.fail(
                        pending,
                        "ERR " + pending.entry().name().toUpperCase(Locale.ROOT)
                                + " is not supported: the databases are spread over several groups, which cannot be"
                                + " changed atomically");
            case ADMIN, SESSION, USERS, TRANSACTION, PUBSUB, SEARCH, LABELS -> submitToAdmin(pending, args);
        }
    }

    private void submitToAdmin(Pending pending, Args args) {
        pending.servedBy(admin);
        admin.submit(pending, args);
    }

    private String crossSlot(CommandEntry entry, Args args) {
        SlotMap slots = router.slots();
        String patterns = SortPatterns.isSort(entry)
                ? SortPatterns.refusal(slots, args, slots.groupOf(Slots.slot(args, 1)))
                : null;
        return patterns == null ? Router.CROSSSLOT : patterns;
    }

    /** The groups that a keyless command covers: all, or for a cluster-aware client those that this node leads. */
    private int[] groupsInView() {
        SlotMap slots = router.slots();
        int[] groups = new int[slots.count()];
        int count = 0;
        for (int i = 0; i < slots.count(); i++) {
            if (router.mode() == Mode.PLAIN || router.leadsHere(slots.group(i))) {
                groups[count++] = slots.group(i);
            }
        }
        return Arrays.copyOf(groups, count);
    }

    private void span(Pending pending, Args args) {
        if (pending.entry().name().startsWith("xread")) {
            new CrossGroupStreamRead(router, pending, args).start();
        } else if (pending.spec().mayWait(args)) {
            new CrossGroupPop(router, pending, args, then -> runTransaction(pending, args, then)).start();
        } else {
            runTransaction(pending, args, reply -> pending.reply(reply, 0, reply.length));
        }
    }

    /** Passes the reply of a commit to {@code committed}, and replies to the client in every other case. */
    private void runTransaction(Pending pending, Args args, Consumer<byte[]> committed) {
        CrossGroupCommand command = new CrossGroupCommand(router.commands(), pending.database(), args);
        coordinator.run(new RoutedClient(router, pending), command, result -> {
            switch (result) {
                case TransactionResult.Committed(byte[] reply) -> committed.accept(reply);
                case TransactionResult.Aborted(String line) -> router.fail(pending, line);
                case TransactionResult.WatchFailed _ -> router.answerNil(pending);
                case TransactionResult.Unknown(String reason) -> pending.outcomeUnknown(reason);
                case TransactionResult.Unsupported _ -> splitOrRefuse(pending, command);
            }
        });
    }

    private void splitOrRefuse(Pending pending, CrossGroupCommand command) {
        unsupportedNanos = System.nanoTime();
        CommandEntry.Kind kind = command.entry().kind();
        if (kind == CommandEntry.Kind.SPLIT || kind == CommandEntry.Kind.ALL_GROUPS) {
            pending.notExecuted(new Request.Refusal.Migrating(0), command.args());
        } else if (command.fitsOneGroup(router.slots())) {
            router.submit(pending.target(command.coordinatorGroup(router.slots()), SlotMap.NONE), command.args());
        } else {
            router.fail(pending, crossSlot(command.entry(), command.args()));
        }
    }
}
