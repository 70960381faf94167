package dev.balsa.node.backup;

import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;

/** Writes one backup. Stateless. */
public final class BackupRun {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final int NAME_MAX = 0x10000;

    private BackupRun() {}

    /** Writes a full backup to an archive. A failure leaves no valid backup behind. */
    public static Backup run(Origin origin, Archive archive, LongConsumer progress) throws IOException {
        // The random suffix distinguishes backups that start in the same second.
        String id =
                TIME.format(Instant.now()) + String.format(Locale.ROOT, "-%04x", new SecureRandom().nextInt(NAME_MAX));
        Store store = archive.store();
        try (Origin.Copy copy = origin.copy()) {
            Backup.Part data = put(store, id + Backup.DATA, into -> copy.data(into, progress));
            byte[] changes = copy.changes();
            long millis = lastRecoveryPoint(changes);
            List<String> users = origin.users();
            Backup backup = new Backup(
                    id,
                    Instant.ofEpochMilli(millis),
                    copy.stream(),
                    copy.from(),
                    copy.from() + changes.length,
                    data,
                    put(store, id + Backup.CHANGES, into -> into.write(changes)),
                    users == null ? null : put(store, id + Backup.USERS, into -> into.write(UserVersion.file(users))),
                    Backup.REVISION);
            store.put(id + Backup.MANIFEST, into -> into.write(backup.manifest()));
            return backup;
        } catch (IOException | RuntimeException e) {
            forget(store, id);
            throw e;
        }
    }

    private static void forget(Store store, String id) {
        try {
            store.delete(id + Backup.DATA);
            store.delete(id + Backup.CHANGES);
            store.delete(id + Backup.USERS);
        } catch (IOException | UserError e) {
            // Without a manifest, the leftover files are ignored.
        }
    }

    private static Backup.Part put(Store store, String name, Store.Content content) throws IOException {
        Summed[] summed = new Summed[1];
        store.put(name, into -> {
            summed[0] = new Summed(into);
            content.write(summed[0]);
        });
        return summed[0].part();
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Computes the length and checksum of the bytes written. */
    private static final class Summed extends DigestOutputStream {
        private long bytes;

        Summed(OutputStream into) {
            super(into, sha256());
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            super.write(from, offset, length);
            bytes += length;
        }

        Backup.Part part() {
            return new Backup.Part(
                    bytes, HexFormat.of().formatHex(getMessageDigest().digest()));
        }
    }

    /** Returns the time of the final recovery point. Changes that do not end with one are incomplete. */
    private static long lastRecoveryPoint(byte[] changes) throws IOException {
        RespDecoder decoder = new RespDecoder(ANY_SIZE);
        Args command = new Args();
        long millis = RecoveryPointMarker.NONE;
        for (int at = 0; at < changes.length; ) {
            int length = decoder.decode(changes, at, changes.length, command);
            if (length <= 0) {
                millis = RecoveryPointMarker.NONE;
                break;
            }
            at += length;
            millis = RecoveryPointMarker.millis(command);
        }
        if (millis == RecoveryPointMarker.NONE) {
            throw new IOException("the node closed the connection before the copy was complete");
        }
        return millis;
    }
}
