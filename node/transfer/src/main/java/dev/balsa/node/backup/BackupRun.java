package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Sha256;
import dev.balsa.node.backup.store.Store;
import dev.balsa.proto.error.UserError;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Writes one full backup: first its files, and then the manifest that makes it visible. Single use. */
public final class BackupRun implements Origin.Target {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int SUFFIXES = 0x10000;
    private static final int BUFFER_BYTES = 64 << 10;

    private final Archive archive;
    private final LongConsumer progress;
    private final String id;
    private Backup.@Nullable Part data;
    private Backup.@Nullable Part changes;

    /** A backup without its manifest, and the ID of its mark. */
    record Draft(Backup backup, String mark) {}

    /** @param progress receives the length of the data so far */
    BackupRun(Archive archive, Instant now, RandomGenerator random, LongConsumer progress) {
        this.archive = archive;
        this.progress = progress;
        // The random suffix distinguishes backups that start in the same second.
        id = stamp(now) + String.format(Locale.ROOT, "-%04x", random.nextInt(SUFFIXES));
    }

    /** Returns the start of the IDs of the backups that begin at a time. */
    static String stamp(Instant time) {
        return TIME.format(time);
    }

    /** Writes a full backup that no change log follows. */
    public static Backup run(Origin origin, Archive archive, LongConsumer progress) throws IOException {
        Backup backup = new BackupRun(archive, Instant.now(), new SecureRandom(), progress).write(origin).backup;
        publish(archive, backup);
        CatalogCache.write(archive.store(), archive.read().entries());
        return backup;
    }

    /** The owner is checked again, because two clusters can find the same destination empty. */
    static void publish(Archive archive, Backup backup) throws IOException {
        var _ = archive.readAs(backup.lineage().owner());
        archive.store().put(backup.id() + Backup.MANIFEST, into -> into.write(backup.manifest()));
    }

    Draft write(Origin origin) throws IOException {
        Owner owner = origin.owner();
        Catalog catalog = archive.readAs(owner);
        try {
            Origin.Copy copy = origin.copy(this);
            Origin.Mark mark = copy.mark();
            List<String> users = mark.users();
            long order = catalog.backups().stream()
                    .mapToLong(earlier -> earlier.lineage().order() + 1)
                    .reduce(mark.time().toEpochMilli(), Math::max);
            return new Draft(
                    new Backup(
                            id,
                            mark.time(),
                            copy.stream(),
                            copy.from(),
                            copy.from() + Objects.requireNonNull(changes).bytes(),
                            Objects.requireNonNull(data),
                            changes,
                            users == null
                                    ? null
                                    : put(Backup.USERS, into -> into.write(UserVersion.file(users)), _ -> {}),
                            Backup.REVISION,
                            new Backup.Lineage(
                                    owner,
                                    order,
                                    catalog.newest().map(Catalog.Entry::end).orElse(Instant.EPOCH),
                                    null,
                                    "")),
                    mark.id());
        } catch (IOException | RuntimeException e) {
            try {
                archive.delete(id);
            } catch (IOException | UserError leftover) {
                e.addSuppressed(leftover);
            }
            throw e;
        }
    }

    @Override
    public void data(Store.Content content) throws IOException {
        data = put(Backup.DATA, content, progress);
    }

    @Override
    public void changes(Store.Content content) throws IOException {
        changes = put(Backup.CHANGES, content, _ -> {});
    }

    private Backup.Part put(String file, Store.Content content, LongConsumer written) throws IOException {
        MessageDigest digest = Sha256.create();
        AtomicLong length = new AtomicLong();
        archive.store().put(id + file, into -> {
            OutputStream summed = new DigestOutputStream(into, digest) {
                @Override
                public void write(byte[] bytes, int offset, int count) throws IOException {
                    super.write(bytes, offset, count);
                    written.accept(length.addAndGet(count));
                }
            };
            OutputStream buffered = new BufferedOutputStream(summed, BUFFER_BYTES);
            content.write(buffered);
            buffered.flush();
        });
        return new Backup.Part(length.get(), HexFormat.of().formatHex(digest.digest()));
    }
}
