package dev.balsa.proxy.command;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Waiting;
import dev.balsa.proxy.tracking.Invalidations;
import dev.balsa.proxy.tracking.LoopTable;
import dev.balsa.proxy.tracking.Tracker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/*
 * A reply and the invalidation that makes it stale travel on different paths, so their arrival order is meaningless.
 * The keys of a request are tracked when it is sent. An invalidation for a key with an unanswered request is deferred
 * until the reply has been sent, so the client never caches a value that was already invalidated. A reply from a node
 * whose changes are not received yet (its link is still opening) is invalidated immediately.
 */

/** A client's CLIENT TRACKING state. Owned by its event loop; CLIENT LIST reads the flags on other threads. */
public final class Tracking implements Tracker {
    /** The heap of a prefix without its name. */
    private static final int PREFIX_BYTES = 400;

    /** The modes that a client may ask for. */
    public record Options(boolean bcast, boolean optin, boolean optout, boolean noloop, long redirect) {
        static final Options OFF = new Options(false, false, false, false, 0);
    }

    /** An in-flight request on tracked keys, and the invalidations that arrive before its reply. */
    private static final class InFlight {
        private final long place;
        private final List<byte[]> keys;
        /** The keys that the request may read, which stay tracked after its reply. */
        private final List<byte[]> read;

        private final boolean mayEmpty;
        private final List<byte[]> invalid = new ArrayList<>();
        private boolean allInvalid;
        private boolean reported;
        /**
         * Keys that a transaction in this process read after its own writes and that the client had not read before.
         * Any change reported before the reply precedes that read.
         */
        private List<byte[]> fresh = List.of();
        /** True for a script that runs in this process and reports the keys that it reads. */
        private boolean ofScript;

        private boolean wanted;

        InFlight(long place, List<byte[]> keys, List<byte[]> read, boolean mayEmpty) {
            this.place = place;
            this.keys = keys;
            this.read = read;
            this.mayEmpty = mayEmpty;
        }

        boolean names(byte[] key) {
            // A script may read keys that it has not declared.
            return ofScript || has(keys, key);
        }
    }

    private static boolean has(List<byte[]> keys, byte[] key) {
        for (byte[] one : keys) {
            if (Arrays.equals(one, key)) {
                return true;
            }
        }
        return false;
    }

    /** The combined effect of all commands of a transaction on one key. */
    private enum Use {
        WRITTEN,
        /** Not written after it was read: the client has the value that the transaction leaves. */
        READ,
        VOID;

        static Use of(CommandEntry entry) {
            return entry.spec().isReadOnly() ? READ : entry.runsScript() ? VOID : WRITTEN;
        }

        Use then(Use next) {
            return this == VOID || next == VOID || this == READ && next == WRITTEN ? VOID : next;
        }
    }

    private final Client client;
    private final Invalidations invalidations;
    private final LoopTable table;
    private final KeyNames names = new KeyNames();
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    /** Keys read by a script that executed synchronously, before it was registered as in flight. */
    private final List<byte[]> early = new ArrayList<>();

    private final List<byte[]> queuedKeys = new ArrayList<>();
    private final List<byte[]> queuedReads = new ArrayList<>();
    private final TreeMap<byte[], Use> queuedUses = new TreeMap<>(Arrays::compareUnsigned);
    private boolean queuedOnlyForGroup = true;
    private final TreeSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);
    /** Identifies this client's changes among those of all clients in all processes. */
    private final long origin = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

    private volatile Options options = Options.OFF;
    private volatile boolean on;
    private volatile boolean brokenRedirect;
    private boolean caching;
    private boolean frontend;
    /** The rules of the user at a time when the client's cache was empty. */
    private @Nullable User emptyUnder;

    public Tracking(Client client) {
        this.client = client;
        this.invalidations = client.frontend().invalidations();
        this.table = invalidations.table(client.loop().loop());
    }

    // -- tracking options -----------------------------------------------------------------------------------------

    public boolean isOn() {
        return on;
    }

    public Options options() {
        return options;
    }

    /** True if CLIENT CACHING applies to the next command. */
    boolean caching() {
        return caching;
    }

    void cacheNext() {
        caching = true;
    }

    /** True if the client that invalidations were redirected to has disconnected. */
    public boolean brokenRedirect() {
        return brokenRedirect;
    }

    List<byte[]> prefixes() {
        return List.copyOf(prefixes);
    }

    /** The origin ID recorded with the client's writes, or 0 for none. */
    public long originOfWrites() {
        return on && options.noloop() ? origin : 0;
    }

    /** CLIENT TRACKING ON; {@code added} extends the existing prefixes. */
    void start(Options wanted, List<byte[]> added) {
        boolean remembered = remembers();
        options = wanted;
        brokenRedirect = false;
        emptyUnder = on ? emptyUnder : client.session().account().user();
        on = true;
        table.add(this);
        if (!wanted.bcast() && !remembered) {
            table.wantReads();
        }
        List<byte[]> all = wanted.bcast() && added.isEmpty() ? List.of(new byte[0]) : added;
        for (byte[] prefix : all) {
            if (prefixes.add(prefix)) {
                table.broadcast(this, prefix);
                client.frontend().heap().trackedPrefixes.add(bytesOf(prefix));
            }
        }
    }

    static long bytesOf(byte[] prefix) {
        return (long) PREFIX_BYTES + prefix.length;
    }

    /** Called for CLIENT TRACKING OFF and when the connection closes. */
    public void stop() {
        if (on) {
            prefixes.forEach(prefix -> table.unbroadcast(this, prefix));
            client.frontend()
                    .heap()
                    .trackedPrefixes
                    .add(-prefixes.stream().mapToLong(Tracking::bytesOf).sum());
            prefixes.clear();
            if (remembers()) {
                table.unwantReads();
            }
            table.remove(this);
            on = false;
        }
        options = Options.OFF;
        brokenRedirect = false;
        caching = false;
        inFlight.clear();
        forgetQueued();
    }

    /** Subscribes this link's process to changes of keys with these prefixes. An empty list unsubscribes it. */
    void serveFrontend(List<byte[]> wanted) {
        frontend = !wanted.isEmpty();
        table.frontend(this, wanted);
    }

    /** True if the connection is a link subscribed with {@link #serveFrontend}. */
    boolean servesFrontend() {
        return frontend;
    }

    /** Called when the connection closes. */
    public void end() {
        stop();
        serveFrontend(List.of());
    }

    // -- requests -------------------------------------------------------------------------------------------------

    /** Called after a request was submitted or queued in a transaction. */
    public void executed(CommandEntry entry, Args args, boolean queued) {
        if (!on) {
            return;
        }
        if (queued) {
            List<byte[]> keys = new ArrayList<>();
            names.addTo(keys, entry, args);
            queuedKeys.addAll(keys);
            if (mayRead(entry)) {
                queuedReads.addAll(keys);
            }
            keys.forEach(key -> queuedUses.merge(key, Use.of(entry), Use::then));
            queuedOnlyForGroup &= switch (entry.kind()) {
                case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP, SEARCH, LABELS -> true;
                case SESSION, USERS, TRANSACTION, PUBSUB, ADMIN -> false;
            };
        } else if (entry.name().equals("exec")) {
            awaitExec();
        } else if (entry.kind() != CommandEntry.Kind.SESSION && entry.kind() != CommandEntry.Kind.PUBSUB) {
            List<byte[]> keys = new ArrayList<>();
            names.addTo(keys, entry, args);
            List<byte[]> read = mayRead(entry) ? keys : List.of();
            if (entry.runsScript() && !options.bcast() && runsHere(keys)) {
                awaitScript(keys);
            } else if (entry.spec().mayWait(args)) {
                remember(read);
            } else if (!keys.isEmpty() || entry.writes()) {
                await(keys, read, keys.isEmpty(), List.of());
            }
        }
        early.clear();
        commandDone(entry.name());
    }

    private boolean runsHere(List<byte[]> keys) {
        ClusterView view = client.frontend().view();
        int group = keys.isEmpty()
                ? view.slots().single()
                : view.slots().groupOf(Slots.slot(keys.getFirst(), 0, keys.getFirst().length));
        return view.leadsHere(group);
    }

    private void awaitScript(List<byte[]> keys) {
        InFlight script = new InFlight(client.outbox().lastPlace(), keys, new ArrayList<>(), true);
        script.ofScript = true;
        script.wanted = wantsToRemember();
        inFlight.addLast(script);
        readByScript(List.copyOf(early));
        answered();
    }

    /** Called when a script of this client has read these keys. */
    public void readByScript(List<byte[]> keys) {
        for (InFlight one : inFlight) {
            if (one.ofScript) {
                if (one.wanted) {
                    keys.forEach(key -> table.remember(this, key));
                    one.read.addAll(keys);
                }
                return;
            }
        }
        // The script is running before it has been registered as in flight.
        early.addAll(keys);
    }

    private void awaitExec() {
        List<byte[]> fresh = new ArrayList<>();
        // Otherwise other clients' changes may be reported before the client receives the group's reply.
        boolean atOnce = queuedOnlyForGroup && client.outbox().unanswered() <= 1;
        if (atOnce && runsHere(queuedKeys)) {
            queuedUses.forEach((key, use) -> {
                if (use == Use.READ && !table.hasRead(this, key)) {
                    fresh.add(key);
                }
            });
        }
        await(List.copyOf(queuedKeys), List.copyOf(queuedReads), true, fresh);
    }

    /** Returns whether the client may cache the reply. A script is assumed to read all of its keys. */
    public static boolean mayRead(CommandEntry entry) {
        return entry.spec().isReadOnly() || entry.runsScript();
    }

    /** Called after every command, including one that was rejected before it was submitted. */
    public void commandDone(String name) {
        if (!client.session().isInTransaction()) {
            forgetQueued();
            caching &= name.startsWith("client|");
        }
    }

    private void forgetQueued() {
        queuedKeys.clear();
        queuedReads.clear();
        queuedUses.clear();
        queuedOnlyForGroup = true;
    }

    private void await(List<byte[]> keys, List<byte[]> read, boolean mayEmpty, List<byte[]> fresh) {
        List<byte[]> remembered = options.bcast() ? read : remember(read);
        InFlight sent = new InFlight(client.outbox().lastPlace(), keys, remembered, mayEmpty);
        sent.fresh = options.bcast() ? List.of() : fresh;
        inFlight.addLast(sent);
        answered();
    }

    /** Invalidates keys whose values were read and sent before they were tracked. */
    public void readUntracked(List<byte[]> keys) {
        if (remembers()) {
            keys.forEach(key -> table.remember(this, key));
            invalidateEach(keys);
        }
    }

    private boolean wantsToRemember() {
        return remembers() && (!options.optin() || caching) && (!options.optout() || !caching);
    }

    private List<byte[]> remember(List<byte[]> read) {
        if (!wantsToRemember()) {
            return List.of();
        }
        read.forEach(key -> table.remember(this, key));
        return read;
    }

    /** Called after replies have been sent; delivers the invalidations that were deferred for them. */
    public void answered() {
        InFlight first = inFlight.peekFirst();
        while (first != null && first.place < client.outbox().firstPlace()) {
            inFlight.removeFirst();
            if (first.allInvalid) {
                invalidate(null);
            }
            List<byte[]> invalid = first.invalid;
            for (byte[] key : first.read) {
                if (remembers()) {
                    table.answered(this, key, first.reported);
                }
                if (!isTracked(key)) {
                    invalid.add(key);
                }
            }
            invalidateEach(invalid);
            first = inFlight.peekFirst();
        }
    }

    /** Returns whether this process would be notified of a change to the key. */
    private boolean isTracked(byte[] key) {
        ClusterView view = client.frontend().view();
        int group = view.slots().groupOf(Slots.slot(key, 0, key.length));
        return view.leadsHere(group) || invalidations.source().onSubscribed(view.leaderAddress(group));
    }

    // -- invalidation ---------------------------------------------------------------------------------------------

    @Override
    public long id() {
        return client.id();
    }

    @Override
    public boolean remembers() {
        return on && !options.bcast();
    }

    @Override
    public boolean ignores(long changer) {
        return changer == origin && on && options.noloop();
    }

    @Override
    public void invalid(List<byte[]> keys, long changer) {
        if (frontend) {
            client.outbox().pushFromAnyThread(frontendMessage(keys, changer));
            return;
        }
        Waiting waiting = client.waiting();
        List<byte[]> now = new ArrayList<>(keys.size());
        List<byte[]> soon = new ArrayList<>();
        for (byte[] key : keys) {
            if (waiting != null && waiting.names(key)) {
                soon.add(key);
                continue;
            }
            InFlight last = lastWith(key);
            if (last == null || !has(last.fresh, key)) {
                (last == null ? now : last.invalid).add(key);
            }
            if (last != null) {
                last.reported = true;
            }
        }
        if (!now.isEmpty()) {
            invalidate(now);
        }
        if (!soon.isEmpty()) {
            // The client's own command may have changed these keys, in which case its reply is about to be sent.
            client.loop().loop().execute(() -> invalidateEach(soon));
        }
    }

    private @Nullable InFlight lastWith(byte[] key) {
        InFlight found = null;
        for (InFlight one : inFlight) {
            found = one.names(key) ? one : found;
        }
        return found;
    }

    @Override
    public void allInvalid() {
        if (frontend) {
            client.outbox().pushFromAnyThread(frontendMessage(null, 0));
            return;
        }
        inFlight.forEach(one -> one.reported = true);
        InFlight last = inFlight.peekLast();
        if (last != null && last.mayEmpty) {
            last.allInvalid = true;
            return;
        }
        invalidate(null);
        for (InFlight one : inFlight) {
            one.invalid.addAll(one.read);
        }
    }

    private static byte[] frontendMessage(@Nullable List<byte[]> keys, long changer) {
        RespWriter out = new RespWriter(64).protocol(3);
        out.push(3);
        out.bulk("invalidate");
        Invalidation.append(keys, out);
        out.integer(changer);
        return out.copy();
    }

    /** As in Redis: one message per key, or with BCAST one message for all keys. */
    private void invalidateEach(List<byte[]> keys) {
        if (options.bcast() && !keys.isEmpty()) {
            invalidate(keys);
        } else {
            keys.forEach(key -> invalidate(List.of(key)));
        }
    }

    /** Leaves out the keys that the user may not access; null stands for all keys. */
    @SuppressWarnings("ReferenceEquality") // Equal rules may have been wider in between.
    private void invalidate(@Nullable List<byte[]> keys) {
        User user = client.session().account().user();
        if (keys == null || user.unrestricted()) {
            send(keys);
            return;
        }
        if (options.bcast() && user.limitsDatabases()) {
            // The user has lost a database since it enabled the broadcasts, and the keys may be of that database.
            send(null);
            return;
        }
        List<byte[]> visible = keys.stream().filter(user::seesKey).toList();
        if (visible.size() < keys.size() && user != emptyUnder) {
            // The client may have cached such a key under earlier rules.
            emptyUnder = user;
            send(null);
        } else if (!visible.isEmpty()) {
            send(visible);
        }
    }

    private void send(@Nullable List<byte[]> keys) {
        long redirect = options.redirect();
        if (client.frontend().clients().isForeign(redirect)) {
            // The target cannot be told of a lost invalidation, so the client that caches is disconnected.
            var _ = Invalidation.sendElsewhere(client, redirect, keys).thenAccept(delivered -> {
                if (!delivered) {
                    client.kill();
                }
            });
            return;
        }
        Client target = redirect == 0 ? client : client.frontend().clients().find(redirect);
        if (target == null || target.leaves()) {
            brokenRedirect = true;
            if (client.session().protocol() > 2) {
                RespWriter out = new RespWriter(64).protocol(3);
                out.push(2);
                out.bulk("tracking-redir-broken");
                out.integer(redirect);
                client.outbox().pushFromAnyThread(out.copy());
            }
            return;
        }
        Invalidation.send(target, redirect != 0, keys, client.session().protocol());
    }

    @Override
    public void send() {
        long redirect = options.redirect();
        Client target = redirect == 0 ? client : client.frontend().clients().find(redirect);
        if (target != null && !target.closed() && target.loop() == client.loop()) {
            target.outbox().flush();
        }
    }
}
