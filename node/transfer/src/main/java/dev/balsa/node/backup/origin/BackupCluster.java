package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.Owner;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The cluster as the writer of the backups sees it. Thread-safe. */
public interface BackupCluster {
    Owner owner() throws IOException;

    /** Returns a text that changes when a recovery from a lost quorum may have replaced log entries. */
    String history();

    Set<Integer> groups();

    /** Returns the nodes that may have the changes of a group, the nearest first. The group may have been removed. */
    List<BackupPeer> peers(int group);

    /** Makes one attempt to take a cut of all groups. */
    Cut cut() throws IOException;

    /**
     * Sends a cut to the {@link MarkQueue} of every node, without waiting for the other nodes.
     *
     * @param archived the nodes release their changes up to this cut; null if it is unknown
     */
    void announce(Cut cut, @Nullable Cut archived);

    /** Returns the users as the lines of an ACL file. */
    List<String> users();

    /** Waits a tenth of a second before a retry. */
    void pause() throws IOException;
}
