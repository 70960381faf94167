package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.GetPeersRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.GetPeersResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.RaftConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bootstrap protocol. A new replica asks its configured peers whether the group already exists, and whether it is
 * one of the initial members. See {@link ReplicaIdentity}.
 *
 * <p>A round queries each peer once. A group is bootstrapped when two consecutive rounds find all members new, with the
 * same ids. None of them has then voted between the rounds, so none can have forgotten anything that was acknowledged.
 * All must also be configured with exactly the same members: different lists, such as 1 2 3 and 1 2 4, would bootstrap
 * the group twice, each time with its own quorum.
 *
 * <p>The messages are those of JRaft's CLI service, which is otherwise unused. The request is a GetPeersRequest with
 * {@code address/id} in the leader field. The response is a GetPeersResponse with {@code [id, verdict]} as peers and
 * the initial members ({@code address/id}) as learners. A new replica lists its configured addresses as learners
 * instead, unless it runs an older release, which lists none. A member that does not know the requester as an initial
 * member lists the leader instead, which may have joined after the requester was configured.
 *
 * <p>Owned by one worker at a time.
 */
final class GroupBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(GroupBootstrap.class);
    private static final int ASK_MILLIS_MAX = 500;
    private static final int REPORT_ROUNDS = 30;
    /** The suffix on the id of a replica that was admitted but has no contact with a leader. */
    static final String OUTSIDE = "/outside";

    /** A peer's response to a new replica. */
    // The names are sent to other members, also of older releases.
    enum Verdict {
        /** The responder is also new. */
        NEW,
        /** The requester is an initial member of the responder's group; the response lists them all. */
        FOUNDER,
        /** The group was bootstrapped with another replica at the requester's address, whose data is lost. */
        STRANGER,
        /** The responder was admitted later and does not know the initial members, or does not have the group open. */
        UNKNOWN
    }

    private final RpcPort port;
    private final AddressBook book;
    private final RaftConfig config;
    private final ReplicaIdentity self;
    private Map<String, String> before = Map.of();
    /** The address of the leader that a peer has named, if it is not a configured peer. */
    private @Nullable String otherLeader;

    private boolean reported;
    private int incomplete;
    private volatile @Nullable String disagreement;

    GroupBootstrap(RpcPort port, AddressBook book, RaftConfig config, ReplicaIdentity self) {
        this.port = port;
        this.book = book;
        this.config = config;
        this.self = self;
    }

    /**
     * Queries each peer once.
     *
     * @return the initial members if this replica is one of them; null if that is not known yet
     */
    @Nullable
    Map<String, String> round() {
        if (!config.initialPeers().contains(config.self())) {
            // This replica does not bootstrap, but announces that it is waiting, in case the group lacks it. If it was
            // an initial member and stopped during the bootstrap, the peers report that.
            for (String peer : config.initialPeers()) {
                GetPeersResponse answer = ask(peer);
                if (answer != null && verdict(answer) == Verdict.FOUNDER) {
                    return initialMembers(answer);
                }
            }
            notifyOtherLeader(self.id());
            return null;
        }
        var ids = new TreeMap<String, String>();
        ids.put(config.self(), self.id());
        String differs = null;
        for (String peer : config.initialPeers()) {
            if (!peer.equals(config.self())) {
                GetPeersResponse answer = ask(peer);
                if (answer == null) {
                    continue;
                }
                switch (verdict(answer)) {
                    case FOUNDER -> {
                        return initialMembers(answer);
                    }
                    case NEW -> {
                        if (agrees(answer)) {
                            ids.put(peer, answer.getPeers(0));
                        } else {
                            differs = difference(peer, answer);
                        }
                    }
                    case STRANGER -> logOnce(peer);
                    case UNKNOWN -> {}
                }
            }
        }
        notifyOtherLeader(self.id());
        if (differs != null && !differs.equals(disagreement)) {
            LOG.error(differs);
        }
        disagreement = differs;
        if (differs == null && ids.size() < config.initialPeers().size() && ++incomplete % REPORT_ROUNDS == 0) {
            LOG.warn(
                    "group {}: bootstrap is waiting for all of {}, only {} have responded",
                    config.group(),
                    config.initialPeers(),
                    ids.keySet());
        }
        boolean complete = ids.size() == config.initialPeers().size() && ids.equals(before);
        before = ids;
        return complete ? ids : null;
    }

    /** Returns whether the last round found all members new, so that an immediate second round can bootstrap. */
    boolean isAlmostDone() {
        return before.size() == config.initialPeers().size();
    }

    /** Describes a peer that is configured with different members; null if no responding peer is. */
    @Nullable
    String disagreement() {
        return disagreement;
    }

    private boolean agrees(GetPeersResponse answer) {
        return answer.getLearnersCount() == 0
                || Set.copyOf(answer.getLearnersList()).equals(Set.copyOf(config.initialPeers()));
    }

    private String difference(String peer, GetPeersResponse answer) {
        return "group " + config.group() + " cannot bootstrap: this replica is configured with the members "
                + String.join(" ", config.initialPeers()) + " and " + peer + " with "
                + String.join(" ", answer.getLearnersList())
                + ". Configure the same list on all members and restart them";
    }

    /** Notifies the current leader that this replica was admitted and may still be waiting to be added. */
    void waitsOutside() {
        for (String peer : config.initialPeers()) {
            if (!peer.equals(config.self())) {
                ask(peer, self.id() + OUTSIDE);
            }
        }
        notifyOtherLeader(self.id() + OUTSIDE);
    }

    private void notifyOtherLeader(String id) {
        if (otherLeader != null) {
            ask(otherLeader, id);
            otherLeader = null;
        }
    }

    private void noteLeader(GetPeersResponse answer) {
        boolean namesLeader = answer.getLearnersCount() == 1
                && (verdict(answer) == Verdict.STRANGER || verdict(answer) == Verdict.UNKNOWN);
        if (namesLeader && !config.initialPeers().contains(answer.getLearners(0))) {
            otherLeader = answer.getLearners(0);
        }
    }

    private void logOnce(String peer) {
        if (!reported) {
            reported = true;
            LOG.warn(
                    "group {} already exists, and {} knows a different replica at this address: the data in {} is"
                            + " lost. Waiting for the leader to remove this replica and add it again",
                    config.group(),
                    peer,
                    config.directory());
        }
    }

    private @Nullable GetPeersResponse ask(String peer) {
        return ask(peer, self.id());
    }

    private @Nullable GetPeersResponse ask(String peer, String id) {
        GetPeersResponse answer = ask(port, config, book.at(peer), id);
        if (answer != null) {
            noteLeader(answer);
        }
        return answer;
    }

    /** Returns whether the replica at an address responds that it is new. The caller must be a member. */
    static boolean isStillNew(RpcPort port, RaftConfig config, String address) {
        // With this suffix, no leader concludes that the caller has lost its data.
        GetPeersResponse answer = ask(port, config, Endpoints.parse(address), OUTSIDE);
        return answer != null && verdict(answer) == Verdict.NEW;
    }

    private static @Nullable GetPeersResponse ask(RpcPort port, RaftConfig config, Endpoint peer, String id) {
        GetPeersRequest question = GetPeersRequest.newBuilder()
                .setGroupId(config.group())
                .setLeaderId(config.self() + "/" + id)
                .build();
        try {
            Object answer = port.ask(peer, question, ASK_MILLIS_MAX);
            return answer instanceof GetPeersResponse known && known.getPeersCount() == 2 ? known : null;
        } catch (RemotingException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private static Verdict verdict(GetPeersResponse answer) {
        try {
            return Verdict.valueOf(answer.getPeers(1));
        } catch (IllegalArgumentException e) {
            return Verdict.UNKNOWN;
        }
    }

    private static Map<String, String> initialMembers(GetPeersResponse answer) {
        var initialMembers = new TreeMap<String, String>();
        for (String initialMember : answer.getLearnersList()) {
            int slash = initialMember.indexOf('/');
            initialMembers.put(initialMember.substring(0, slash), initialMember.substring(slash + 1));
        }
        return initialMembers;
    }

    /** Builds the response of the replica {@code identity} to the new replica at {@code address} with {@code id}. */
    static GetPeersResponse answer(
            @Nullable ReplicaIdentity identity,
            List<String> configured,
            @Nullable String leader,
            String address,
            String id) {
        var answer = GetPeersResponse.newBuilder();
        if (identity == null) {
            return answer.addPeers("").addPeers(Verdict.UNKNOWN.name()).build();
        }
        answer.addPeers(identity.id());
        if (!identity.member()) {
            answer.addPeers(Verdict.NEW.name()).addAllLearners(configured);
        } else if (identity.isInitialMember(address, id)) {
            answer.addPeers(Verdict.FOUNDER.name());
            identity.initialMembers()
                    .forEach((initialMember, initialMemberId) ->
                            answer.addLearners(initialMember + "/" + initialMemberId));
        } else {
            answer.addPeers((identity.initialMembers().isEmpty() ? Verdict.UNKNOWN : Verdict.STRANGER).name());
            if (leader != null) {
                answer.addLearners(leader);
            }
        }
        return answer.build();
    }
}
