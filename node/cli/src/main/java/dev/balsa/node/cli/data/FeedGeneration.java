package dev.balsa.node.cli.data;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.files.NumberFile;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The recovery generation to which the positions of {@code balsa feed} belong. A recovery reuses the IDs of the changes
 * that it has lost. The number has its own file, so that the state file keeps its released form. Used by one thread.
 */
final class FeedGeneration {
    private static final long UNKNOWN = -1;

    private final @Nullable NumberFile file;
    private long known = UNKNOWN;

    /** @param state the state file, if there is one */
    FeedGeneration(@Nullable Path state) throws IOException {
        file = state == null
                ? null
                : new NumberFile(
                        Path.of(state + ".generation"),
                        "The recovery generation of the positions in the feed's state file.");
        if (state != null && file != null && Files.exists(state) && Files.exists(file.path())) {
            known = file.read();
        }
    }

    /**
     * Checks a new connection. A recovery closes all connections, so one check is enough.
     *
     * @throws Recovered if the positions are obsolete
     * @throws IOException if the node belongs to an earlier generation
     */
    void check(RespClient client, Consumer<String> warnings) throws IOException {
        client.send(InternalCommand.GENERATION.array());
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line)) {
            if (line.startsWith("NOPERM")) {
                warnings.accept("a recovery from a lost quorum would not be detected: " + line);
            } else if (!line.startsWith("ERR unknown")) {
                throw new UserError(line);
            }
        } else if (reply instanceof RespReply.Int(long reported)) {
            if (known == UNKNOWN) {
                if (file != null) {
                    file.write(Math.toIntExact(reported));
                }
                known = reported;
            } else if (reported > known) {
                throw new Recovered();
            } else if (reported < known) {
                throw new IOException("the node has missed a recovery from a lost quorum");
            }
        }
    }

    /** No other node can continue the feed. */
    static final class Recovered extends UserError {
        Recovered() {
            super("the cluster was recovered from a lost quorum, so printed changes may be lost and their IDs reused."
                    + " Copy the data again, and delete the state file");
        }
    }
}
