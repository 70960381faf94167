package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.jraft.ContactProcessor.Contact;
import dev.balsa.raft.jraft.Contacts.Stamp;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes a replica that has started from an old copy of its directory, and so has forgotten votes and entries on
 * which its peers rely.
 *
 * <p>A replica has a {@link Stamp} for each peer, which it raises after its start and every two seconds. It presents a
 * stamp only once that is synced, so no crash can make it forget one. Each peer keeps the highest stamp that it has
 * seen. A replica whose peer has seen a higher stamp than its own is <em>outdated</em>. A stamp rises only after that
 * peer has checked it, so a copy cannot catch up unobserved.
 *
 * <p>After a start, a replica exchanges Raft requests only with peers that have checked it, and only when all its
 * members have had the chance. An outdated replica exchanges none, until a leader has removed and admitted it like one
 * with an empty directory. It keeps its log, which the leader then treats as that of any lagging member, so no finding
 * discards data.
 *
 * <p>Thread-safe. The monitor guards the stamps, and is never held during I/O.
 */
final class OldCopyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(OldCopyCheck.class);
    private static final int ROUND_TICKS = 20;
    /** The time for which a start waits for members that neither answer nor refuse the connection. */
    private static final int FIRST_ROUND_TICKS = 10;
    /** Long, because a replica cannot serve with a peer whose answers are always too late. */
    private static final int ASK_MILLIS_MAX = 10_000;

    /** This many rounds outlast a disk that is briefly full. */
    private static final int FAILED_SAVES_REPORTED = 8;

    private static final int RECHECK_MILLIS_MAX = 2_000;
    private static final String UNCHECKED = "the replica is waiting for its peers to check the age of its directory";
    private static final String OUTDATED = "its directory is an old copy, so it waits for a leader to add it again";

    private final HostResources host;
    private final Group group;
    private final RaftConfig config;
    private final CommitGuard commits;

    private final Map<String, Stamp> own = new HashMap<>();
    private final Map<String, Stamp> seen = new HashMap<>();
    /** The peers that have checked their stamp since it last rose. */
    private final Set<String> raisable = new TreeSet<>();
    /** The peers that have checked this replica since its start. */
    private final Set<String> checkedBy = ConcurrentHashMap.newKeySet();

    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean inRound = new AtomicBoolean();
    private final Object fileLock = new Object();

    private long admission;
    private volatile boolean loaded;
    private volatile boolean outdated;
    /** Set by an admission in this run, which no earlier promise of the replica outlives. */
    private volatile boolean admitted;
    /** The last state that this run has synced. */
    private volatile Contacts saved = Contacts.NONE;

    private volatile boolean firstRoundOver;
    private volatile boolean roundDue;
    private volatile long leaderTerm;
    // Owned by the host's clock.
    private long firstTick;
    // Guarded by the file lock.
    private boolean closed;
    private volatile int failedSaves;

    interface Group extends GroupView {
        /** Called whenever a peer reports that it is outdated. */
        void onOutdatedPeer(String peer);

        void fail(Throwable cause);
    }

    OldCopyCheck(HostResources host, Group group, RaftConfig config, CommitGuard commits) {
        this.host = host;
        this.group = group;
        this.config = config;
        this.commits = commits;
    }

    /** Called once, when the replica is a member and before it opens its log. */
    void load(ReplicaIdentity member) {
        Contacts found = Contacts.NONE;
        try {
            found = Contacts.read(config.directory());
        } catch (IOException e) {
            LOG.warn("group {}: {}. The replica will count as an old copy, and rejoin", group.name(), e.getMessage());
        }
        commits.remember(found.committed());
        synchronized (this) {
            own.putAll(found.own());
            seen.putAll(found.seen());
            admission = member.admission().getIndex();
            outdated = found.outdatedAdmission() == admission;
            loaded = true;
        }
    }

    /** Called when the identity with a new admission has been written. */
    synchronized void onAdmitted(ReplicaIdentity member) {
        admission = member.admission().getIndex();
        admitted = true;
        outdated = false;
        roundDue = true;
    }

    boolean isOutdated() {
        return outdated;
    }

    /** Returns whether the stamps have stopped rising, so that a copy from this time would go unnoticed. */
    boolean keepsFailing() {
        return failedSaves >= FAILED_SAVES_REPORTED;
    }

    /** Returns null unless the replica is outdated. */
    @Nullable
    String problem() {
        return outdated ? OUTDATED : null;
    }

    /** Returns the reason why no Raft request may pass between this replica and a peer, or null. */
    @Nullable
    String refusal(String peer) {
        // Read first: a peer that has found this replica outdated joins the set with its next message.
        boolean checked = checkedBy.contains(peer);
        if (outdated) {
            return OUTDATED;
        }
        if (admitted) {
            return null;
        }
        if (!checked) {
            ask(peer);
        }
        return checked && firstRoundOver ? null : UNCHECKED;
    }

    /** Called for each request of a leader that has passed {@link #refusal}. */
    void onLeaderRequest(long term) {
        if (term > leaderTerm) {
            leaderTerm = term;
        }
    }

    /** Returns whether the replica may confirm the leader of a term, whose requests for that do not name it. */
    boolean mayConfirm(long term) {
        return !outdated && (leaderTerm == term || group.leadership().isLeader());
    }

    // -- the exchange -----------------------------------------------------------------------------------------------

    /** Returns null unless the replica is a member. */
    @Nullable
    Contact answer(Contact peer) {
        if (!loaded) {
            return null;
        }
        receive(peer);
        return contactFor(peer.from());
    }

    private synchronized Contact contactFor(String peer) {
        return new Contact(
                group.self(),
                saved.own().getOrDefault(peer, Stamp.NONE),
                seen.getOrDefault(peer, Stamp.NONE),
                outdated);
    }

    private void receive(Contact peer) {
        synchronized (this) {
            seen.merge(peer.from(), peer.stamp(), Stamp::max);
            if (peer.seen().compareTo(stampFor(peer.from())) > 0) {
                // The stamp continues from there, and is saved together with the finding.
                own.put(peer.from(), peer.seen());
                becomeOutdated(peer.from());
            } else {
                raisable.add(peer.from());
                if (checkedBy.add(peer.from())) {
                    roundDue = true;
                }
            }
        }
        if (peer.outdated()) {
            group.onOutdatedPeer(peer.from());
        }
    }

    private Stamp stampFor(String peer) {
        return own.getOrDefault(peer, Stamp.NONE).max(new Stamp(admission, 0));
    }

    private void becomeOutdated(String witness) {
        if (!outdated) {
            LOG.warn(
                    "group {}: {} is an old copy: {} has seen a later state of this replica. The replica keeps its"
                            + " files, and does not vote until a leader has removed it and added it again",
                    group.name(),
                    config.directory(),
                    witness);
        }
        outdated = true;
        roundDue = true;
    }

    private void ask(String peer) {
        if (loaded && !peer.equals(group.self()) && asking.add(peer)) {
            host.port()
                    .askAsync(
                            Endpoints.parse(peer),
                            ContactProcessor.request(group.name(), peer, contactFor(peer)),
                            ASK_MILLIS_MAX,
                            (reply, error) -> onReply(peer, reply, error));
        }
    }

    private void onReply(String peer, @Nullable Object reply, @Nullable Throwable error) {
        Contact contact = ContactProcessor.contactIn(reply);
        if (contact != null) {
            receive(contact);
        } else if (error != null && RpcPort.isUnknownRequest(error)) {
            // An older release keeps no stamps.
            checkedBy.add(peer);
        }
        asking.remove(peer);
    }

    /** Asks a peer whether it is outdated, and waits for the answer. */
    boolean isStillOutdated(String peer) {
        try {
            Contact contact = ContactProcessor.contactIn(host.port()
                    .ask(
                            Endpoints.parse(peer),
                            ContactProcessor.request(group.name(), peer, contactFor(peer)),
                            RECHECK_MILLIS_MAX));
            return contact != null && contact.outdated();
        } catch (RemotingException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    // -- rounds -----------------------------------------------------------------------------------------------------

    /** Called on the host's clock while the replica is open. */
    void tick(long now) {
        if (firstTick == 0) {
            firstTick = now;
            group.members().forEach(this::ask);
        } else if (asking.isEmpty() || now - firstTick >= FIRST_ROUND_TICKS) {
            firstRoundOver = true;
        }
        if (outdated && group.members().equals(List.of(group.self()))) {
            group.fail(new IllegalStateException(config.directory() + " is an old copy from a time when this replica"
                    + " was the only member, so its log may contradict that of the group. If the other members have a"
                    + " quorum, start this node with an empty directory and 'join'. Otherwise run 'balsa cluster"
                    + " recover --dir'"));
        } else if ((roundDue || now % ROUND_TICKS == 0) && inRound.compareAndSet(false, true)) {
            roundDue = false;
            host.contactWriter().execute(this::round);
        }
    }

    private void round() {
        try {
            synchronized (this) {
                raisable.forEach(peer -> own.put(peer, stampFor(peer).next()));
                raisable.clear();
            }
            save();
            group.members().forEach(this::ask);
        } finally {
            inRound.set(false);
        }
    }

    private synchronized Contacts current() {
        return new Contacts(own, seen, outdated ? admission : Contacts.CURRENT, commits.last());
    }

    private void save() {
        synchronized (fileLock) {
            Contacts now = current();
            if (closed || now.seen().isEmpty() || now.equals(saved)) {
                return;
            }
            try {
                now.write(config.directory());
                saved = now;
                failedSaves = 0;
            } catch (IOException e) {
                if (failedSaves == 0) {
                    LOG.warn(
                            "group {}: cannot save the contacts in {}, will retry",
                            group.name(),
                            config.directory(),
                            e);
                }
                failedSaves = failedSaves + 1;
            }
        }
    }

    /** Saves the last stamps of the peers. Nothing is written afterwards, so the directory may be moved. */
    void close() {
        synchronized (fileLock) {
            save();
            closed = true;
        }
    }
}
