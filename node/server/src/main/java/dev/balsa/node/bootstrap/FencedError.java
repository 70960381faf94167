package dev.balsa.node.bootstrap;

import dev.balsa.proto.error.UserError;
import java.nio.file.Path;

/** The cluster was recovered without this node, so no restart with its data directory can succeed. */
public final class FencedError extends UserError {
    public FencedError(Path directory) {
        super("the cluster was recovered from a lost quorum without this node, so the data in " + directory
                + " is obsolete. To add the node again, start it with an empty directory. 'balsa log export' can read"
                + " writes from the old directory that the cluster lacks");
    }
}
