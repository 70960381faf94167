package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.EncryptedStore;
import dev.balsa.node.backup.store.WrongKeyError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/*
 * A backup is an append-only directory, which redis-server and `balsa import` load unchanged.
 *
 *     ID/data.rdb                      all groups, each from shortly before the recovery point
 *     ID/changes.aof                   their changes up to the recovery point, a few milliseconds' worth
 *     ID/users.acl                     the users, as an aclfile
 *     ID/appendonly.aof.manifest       lists data and changes, with the fields below as comments; written last
 *
 * Revision 2 adds the users and logs the expiration of hash fields. Revision 3 adds the lineage and the checksum of the
 * manifest. Readers of version 1 can ignore all that, so the revision is a separate comment.
 */

/**
 * The manifest of a full backup at one recovery point. Immutable.
 *
 * @param id starts with a timestamp
 * @param recoveryPoint the time of the state that the backup holds
 * @param stream the ID of the node's replication stream that the offsets refer to, for the {@link LegacyLog}
 * @param from the stream offset at which the backup's changes start
 * @param to the stream offset of the recovery point
 * @param users null if the backup has none
 */
public record Backup(
        String id,
        Instant recoveryPoint,
        String stream,
        long from,
        long to,
        Part data,
        Part changes,
        @Nullable Part users,
        int revision,
        Lineage lineage) {
    static final int REVISION = 3;
    static final String USERS = "/users.acl";
    static final String MANIFEST = "/appendonly.aof.manifest";
    static final String DATA = "/data.rdb";
    static final String CHANGES = "/changes.aof";
    private static final int VERSION = 1;
    private static final String REMARK = "#balsa-";

    /** The length and SHA-256 of a file. */
    public record Part(long bytes, String sum) {
        static Part of(String text) throws IOException {
            String[] words = text.split(" ", -1);
            if (words.length != 2) {
                throw new IOException("'" + text + "' is not a length and a checksum");
            }
            return new Part(Long.parseLong(words[0]), words[1]);
        }

        @Override
        public String toString() {
            return bytes + " " + sum;
        }
    }

    /**
     * The place of a backup among the others.
     *
     * @param order a hybrid logical clock: the time of the backup, but above the order of all that preceded it
     * @param follows the time of the destination's newest recovery point when the backup began
     * @param anchor the backup's point in the change log; null if no such log follows it
     * @param gap why changes before the backup are missing from the log; empty if none are
     */
    record Lineage(
            Owner owner,
            long order,
            Instant follows,
            @Nullable Point anchor,
            String gap) {
        static Lineage unknown(Instant time) {
            return new Lineage(Owner.UNKNOWN, time.toEpochMilli(), Instant.EPOCH, null, "");
        }
    }

    Backup anchoredAt(Point anchor, String gap) {
        return new Backup(
                id,
                recoveryPoint,
                stream,
                from,
                to,
                data,
                changes,
                users,
                revision,
                new Lineage(lineage.owner, lineage.order, lineage.follows, anchor, gap));
    }

    /** Returns the size of the data and change files. */
    public long bytes() {
        return data.bytes + changes.bytes;
    }

    /** Returns the fields, each as a name and a value. */
    List<String> fields() {
        List<String> fields = new ArrayList<>(List.of(
                "backup " + VERSION,
                "moment " + recoveryPoint.toEpochMilli(),
                "stream " + stream,
                "from " + from,
                "to " + to,
                "data " + data,
                "changes " + changes,
                "revision " + revision,
                "owner " + lineage.owner.text(),
                "order " + lineage.order,
                "follows " + lineage.follows.toEpochMilli()));
        if (users != null) {
            fields.add("users " + users);
        }
        Point anchor = lineage.anchor;
        if (anchor != null) {
            fields.addAll(List.of(
                    "timeline " + anchor.timeline(),
                    "point " + anchor.text(),
                    "gap " + lineage.gap.replaceAll("\\s", " ")));
        }
        return fields;
    }

    byte[] manifest() {
        return ChecksummedText.encode(
                fields().stream().map(field -> REMARK + field + "\n").collect(Collectors.joining())
                        + "file data.rdb seq 1 type b\nfile changes.aof seq 1 type i\n");
    }

    static Backup of(String id, byte[] manifest) throws IOException {
        if (EncryptedStore.isEncrypted(manifest)) {
            throw new WrongKeyError("the backup " + id + " is encrypted: specify its key with --key-file");
        }
        String text = new String(manifest, StandardCharsets.UTF_8);
        // A manifest before revision 3 starts with its version.
        return of(
                id,
                (text.startsWith(REMARK + "backup ") ? text : ChecksummedText.decode(id + MANIFEST, manifest))
                        .lines()
                        .filter(line -> line.startsWith(REMARK))
                        .map(line -> line.substring(REMARK.length()))
                        .toList());
    }

    static Backup of(String id, List<String> fields) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String field : fields) {
            String[] parts = field.split(" ", 2);
            values.put(parts[0], parts.length < 2 ? "" : parts[1]);
        }
        UnaryOperator<String> value = name -> values.getOrDefault(name, "");
        try {
            if (Integer.parseInt(value.apply("backup")) <= VERSION) {
                return parse(id, value);
            }
        } catch (NumberFormatException | IOException _) {
            throw new DamagedException("the backup " + id + " is damaged: its manifest is incomplete");
        }
        throw new IOException(
                "the backup " + id + " was written by a newer release of Balsa: use that release to read it");
    }

    private static Backup parse(String id, UnaryOperator<String> value) throws IOException {
        Instant time = Instant.ofEpochMilli(Long.parseLong(value.apply("moment")));
        Lineage lineage = value.apply("owner").isEmpty()
                ? Lineage.unknown(time)
                : new Lineage(
                        Owner.parse(value.apply("owner")),
                        Long.parseLong(value.apply("order")),
                        Instant.ofEpochMilli(Long.parseLong(value.apply("follows"))),
                        value.apply("point").isEmpty()
                                ? null
                                : Point.parse(value.apply("timeline"), value.apply("point")),
                        value.apply("gap"));
        return new Backup(
                id,
                time,
                value.apply("stream"),
                Long.parseLong(value.apply("from")),
                Long.parseLong(value.apply("to")),
                Part.of(value.apply("data")),
                Part.of(value.apply("changes")),
                value.apply("users").isEmpty() ? null : Part.of(value.apply("users")),
                value.apply("revision").isEmpty() ? 1 : Integer.parseInt(value.apply("revision")),
                lineage);
    }
}
