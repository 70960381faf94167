package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.node.source.Spool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The replication stream of one master, from an offset. It is spooled as it arrives, because the source does not wait
 * for slow replicas. Used by one thread.
 */
final class SourceStream implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long SPEAKS_MILLIS = TimeUnit.SECONDS.toMillis(1);

    private final SourceLink link;
    private final SourceLink.Answer answer;
    private @Nullable Spool spool;
    private @Nullable Thread reader;
    private @Nullable Thread speaker;

    /** @param id the replication ID; empty to request a full copy */
    SourceStream(SourceAddress master, ConnectOptions access, String id, long offset) throws IOException {
        link = new SourceLink(master, access);
        try {
            answer = link.follow(id, offset);
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    /** Returns the master's reply to PSYNC. */
    SourceLink.Answer answer() {
        return answer;
    }

    SourceLink link() {
        return link;
    }

    /** Starts reading the stream into {@link #spool}. A full copy must have been read first. */
    void read(Path directory) throws IOException {
        Spool all = new Spool(directory, answer.offset());
        spool = all;
        reader = Thread.ofPlatform().daemon().name("balsa-source").start(() -> read(all));
        speaker = Thread.ofVirtual().start(() -> speak(all));
    }

    /** Returns the data that has been received but not yet applied. */
    Spool spool() {
        return Objects.requireNonNull(spool);
    }

    private void read(Spool all) {
        byte[] bytes = new byte[BUFFER_BYTES];
        try {
            while (true) {
                all.add(bytes, link.read(bytes));
            }
        } catch (IOException e) {
            all.end(e);
        }
    }

    /** Sends an ACK every second, so that the source does not drop the link. */
    private void speak(Spool all) {
        try {
            while (true) {
                link.acknowledge(all.end());
                Thread.sleep(SPEAKS_MILLIS);
            }
        } catch (IOException | InterruptedException e) {
            // The reader also sees an I/O error, and an interrupt is the normal way to stop.
        }
    }

    @Override
    public void close() {
        link.close();
        try {
            if (speaker != null) {
                speaker.interrupt();
            }
            if (reader != null) {
                reader.join();
            }
            if (spool != null) {
                spool.close();
            }
        } catch (IOException e) {
            // The spool's file is unlinked, so it disappears regardless.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
