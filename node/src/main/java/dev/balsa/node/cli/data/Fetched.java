package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Restoration;
import dev.balsa.node.takeover.RedisData;
import dev.balsa.node.takeover.Staging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/** The state of a moment as files on this machine, which are gone in the end. */
record Fetched(Scratch scratch, Instant moment, Consumer<String> out) implements AutoCloseable {
    static Fetched of(Archive archive, Restoration.Wish wish, Path spool, Consumer<String> out) throws IOException {
        Scratch scratch = Scratch.in(spool);
        try {
            return new Fetched(scratch, Restoration.fetch(archive, wish, scratch.directory()), out);
        } catch (IOException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    Staging load() throws IOException {
        return Staging.whole(RedisData.at(scratch.directory()), new RedisData.Hearer() {
            @Override
            public void odd(String line) {
                out.accept("  " + line);
            }

            @Override
            public void moved(Path file, long bytes) {}
        });
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
