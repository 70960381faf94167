package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The read-only view of a {@link JRaftGroup} that its components use. Thread-safe. */
interface GroupView {
    String name();

    /** Returns the member name of this replica. */
    String self();

    PeerId selfPeer();

    StateMachine machine();

    /** Returns whether clients would have to wait for this replica: its process starts, it applies a backlog, or it rebuilds derived data. */
    boolean isBehind();

    /** Returns whether the member leaves an election to the others for a while. */
    default boolean campaignsLate() {
        return isBehind() || machine().prefersToFollow();
    }

    /** Returns null before the bootstrap, while the replica is reopened, and after it has closed. */
    @Nullable
    Node node();

    Leadership leadership();

    GroupStatus status();

    /** Returns the names of all voting members. */
    List<String> members();

    /** Returns the current address of a member. */
    String addressOf(String name);

    /** Returns the name of the member at an address, or null. */
    @Nullable
    String memberAt(String address);
}
