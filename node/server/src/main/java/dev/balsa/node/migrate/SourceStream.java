package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a master does, from a place on. It is read as it comes: the source waits for nobody. Used by one thread. */
final class SourceStream implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long SPEAKS_MILLIS = TimeUnit.SECONDS.toMillis(1);

    private final SourceLink link;
    private final SourceLink.Answer answer;
    private @Nullable Spool spool;
    private @Nullable Thread reader;
    private @Nullable Thread speaker;

    /** @param id of the stream; empty: everything is wanted */
    SourceStream(SourceAddress master, ConnectOptions access, String id, long offset) throws IOException {
        link = new SourceLink(master, access);
        try {
            answer = link.follow(id, offset);
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    /** Whether a copy comes first, and what then. */
    SourceLink.Answer answer() {
        return answer;
    }

    SourceLink link() {
        return link;
    }

    /** Reads what comes from now on, or behind the copy that was read, into {@link #spool}. */
    void read(Path directory) throws IOException {
        Spool all = new Spool(directory, answer.offset());
        spool = all;
        reader = Thread.ofPlatform().daemon().name("balsa-source").start(() -> read(all));
        speaker = Thread.ofVirtual().start(() -> speak(all));
    }

    /** What has come and was not taken yet. */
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

    /** Without a word each second the source takes us for gone. */
    private void speak(Spool all) {
        try {
            while (true) {
                link.acknowledge(all.end());
                Thread.sleep(SPEAKS_MILLIS);
            }
        } catch (IOException | InterruptedException e) {
            // The reader hears of the one, and the other is the end.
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
            // Its file has no name: it is gone all the same.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
