package dev.balsa.raft.jraft;

import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.log.SegmentLogReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the files of a replica without changing them. Opening a replica repairs its log and may start an election,
 * so a process checks all its replicas before it opens the first: a refused start then leaves every byte as it was.
 */
public final class ReplicaCheck {
    private ReplicaCheck() {}

    /**
     * @param self the Raft address of this process, for the message
     * @throws RaftStartException with the damaged or missing file
     */
    public static void verify(String group, Path directory, String self) {
        try {
            ReplicaIdentity.verify(directory);
            SegmentLogReader.verify(directory.resolve(Storages.LOG));
            List<Path> snapshots = SavedSnapshot.list(directory);
            if (!snapshots.isEmpty()) {
                var _ = SavedSnapshot.verify(snapshots.getFirst());
            }
        } catch (IOException e) {
            throw new RaftStartException(refusal(group, self, e.getMessage(), rejoinAdvice(directory)), e);
        }
    }

    static String refusal(String group, String self, @Nullable String reason, String advice) {
        return "group " + group + " cannot start on " + self + ": " + reason + ". " + advice;
    }

    static String rejoinAdvice(Path directory) {
        return "Do not delete individual files. If a majority of the other members is healthy, move " + directory
                + " away and restart: the replica then rejoins with a copy of their data";
    }
}
