package dev.balsa.node.migrate;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Has the target take what one master does, in a thread of its own, until the link breaks. Used by another one. */
final class StreamApplier implements AutoCloseable {
    private final SourceStream stream;
    private final Spool spool;
    private final MigrationTarget target;
    private final Thread thread;
    private volatile long offset;
    private volatile @Nullable Exception end;

    /**
     * @param stream that is being read
     * @param target as it follows that master; closed in the end, as is the stream
     * @param at where the target stands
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

    /** @throws IOException if the link is broken, and all that came by it was taken */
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
