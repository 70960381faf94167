package dev.balsa.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The logs {@code directory/NAME/log} and their journal, {@code directory/journal}. Immutable. */
record JournalFiles(Path directory) implements Journal.Logs {
    static final String NAME = "journal";

    /** Returns the journal directory of a log. */
    static Path besideLog(Path log) {
        Path group = Objects.requireNonNull(log.toAbsolutePath().normalize().getParent());
        return group.resolveSibling(NAME);
    }

    @Override
    public @Nullable SegmentLog open(String name) throws IOException {
        Path log = directory.resolve(name).resolve("log");
        return Files.exists(log) ? SegmentLog.open(log, SegmentLogConfig.defaults(), LogListener.NONE) : null;
    }

    @Override
    public boolean haveJournal() {
        return Files.exists(directory.resolve(NAME).resolve(LogMeta.FILE));
    }

    @Override
    public SegmentLog openJournal() throws IOException {
        SegmentLog journal = SegmentLog.open(directory.resolve(NAME), Journal.CONFIG, LogListener.NONE);
        DiskSync.directory(directory);
        return journal;
    }
}
