package dev.balsa.node.cli.data;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Restoration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state at a recovery point, fetched into temporary files, and any problems found in it. Used by one thread. */
final class Fetched implements AutoCloseable {
    private final Scratch scratch;
    private final Restoration.Result result;
    private final Consumer<String> out;
    private boolean incomplete;

    private Fetched(Scratch scratch, Restoration.Result result, Consumer<String> out) {
        this.scratch = scratch;
        this.result = result;
        this.out = out;
    }

    static Fetched of(Archive archive, Restoration.RestoreTarget target, Path spool, Consumer<String> out)
            throws IOException {
        Scratch scratch = Scratch.in(spool);
        try {
            return new Fetched(scratch, Restoration.fetch(archive, target, scratch.directory()), out);
        } catch (IOException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    Instant recoveryPoint() {
        return result.moment();
    }

    /** Returns the lines of an ACL file, or null if the backup has no users. */
    @Nullable
    List<String> users() {
        return result.users();
    }

    Staging load() throws IOException {
        result.problems().forEach(this::report);
        RedisData data = RedisData.at(scratch.directory());
        return Staging.whole(result.times() == null ? data : data.replayedAt(result.times()), this::report);
    }

    private void report(String problem) {
        incomplete = true;
        out.accept("  " + problem);
    }

    /** @throws IOException if {@link #load} has reported a problem */
    void requireComplete() throws IOException {
        if (incomplete) {
            throw new IOException("the state as of " + recoveryPoint() + " is incomplete: see the lines above");
        }
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
