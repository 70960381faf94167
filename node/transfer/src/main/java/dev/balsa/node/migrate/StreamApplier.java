package dev.balsa.node.migrate;

import dev.balsa.node.source.Spool;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Applies one master's stream to the target, on its own thread, until the link breaks. Controlled by one other thread.
 */
final class StreamApplier implements AutoCloseable {
    private final SourceStream stream;
    private final Spool spool;
    private final MigrationTarget target;
    private final Thread thread;
    private volatile long offset;
    private volatile @Nullable Exception end;

    /**
     * @param stream the stream, which is already being read
     * @param target the target's view for that master; closed along with the stream
     * @param at the target's current position
     */
    StreamApplier(SourceMaster master, SourceStream stream, MigrationTarget target, MigrationTarget.Position at)
            throws IOException {
        this.stream = stream;
        spool = stream.spool();
        this.target = target;
        offset = at.offset();
        Changes changes = new Changes(spool, target, at, master);
        thread = Thread.ofPlatform().daemon().name("balsa-changes").start(() -> take(changes));
    }

    private void take(Changes all) {
        try (Changes changes = all) {
            while (!Thread.currentThread().isInterrupted()) {
                changes.take();
                offset = changes.offset();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            end = e;
        }
    }

    /** @throws IOException if the link has broken and all received data has been applied */
    void check() throws IOException {
        Exception why = end;
        if (why instanceof RuntimeException bad) {
            throw bad;
        }
        if (why != null) {
            throw why instanceof IOException broken ? broken : new IOException(why);
        }
    }

    long offset() {
        return offset;
    }

    long bytesBehind() {
        return spool.end() - offset;
    }

    @Override
    public void close() {
        stream.close();
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        target.close();
    }
}
