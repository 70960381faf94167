package dev.balsa.node.backup;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/*
 * A backup is an append-only directory, which redis-server and `balsa import` load unchanged.
 *
 *     ID/data.rdb                      all groups, each from shortly before the recovery point
 *     ID/changes.aof                   their changes up to the recovery point, a few milliseconds' worth
 *     ID/users.acl                     the users, as an aclfile
 *     ID/appendonly.aof.manifest       lists data and changes, with the fields below as comments; written last
 *     log/STREAM/FROM-TO-MILLIS.aof    later changes, if the log is enabled
 *     users/MILLIS.acl                 the users after each change, if the log is enabled
 *
 * Revision 2 adds the users and logs the expiration of hash fields. Readers of version 1 can ignore both, so the
 * revision is a separate comment.
 */

/**
 * The manifest of a full backup at one recovery point. Immutable.
 *
 * @param id starts with a timestamp
 * @param recoveryPoint the time of the state that the backup holds
 * @param stream the ID of the node's replication stream that the offsets refer to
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
        int revision) {
    static final int REVISION = 2;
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

    /** Returns the size of the data and change files. */
    public long bytes() {
        return data.bytes + changes.bytes;
    }

    byte[] manifest() {
        String text = REMARK + "backup " + VERSION + "\n"
                + REMARK + "moment " + recoveryPoint.toEpochMilli() + "\n"
                + REMARK + "stream " + stream + "\n"
                + REMARK + "from " + from + "\n"
                + REMARK + "to " + to + "\n"
                + REMARK + "data " + data + "\n"
                + REMARK + "changes " + changes + "\n"
                + (users == null ? "" : REMARK + "users " + users + "\n")
                + REMARK + "revision " + revision + "\n"
                + "file data.rdb seq 1 type b\n"
                + "file changes.aof seq 1 type i\n";
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static Backup of(String id, byte[] manifest) throws IOException {
        if (EncryptedStore.isEncrypted(manifest)) {
            throw new UserError("the backup " + id + " is encrypted: specify its key with --key-file");
        }
        Map<String, String> values = new HashMap<>();
        new String(manifest, StandardCharsets.US_ASCII)
                .lines()
                .filter(line -> line.startsWith(REMARK))
                .forEach(line -> {
                    String[] parts = line.substring(REMARK.length()).split(" ", 2);
                    values.put(parts[0], parts.length < 2 ? "" : parts[1]);
                });
        String version = values.getOrDefault("backup", "");
        if (version.matches("[0-9]{1,9}") && Integer.parseInt(version) > VERSION) {
            throw new IOException(
                    "the backup " + id + " was written by a newer release of Balsa: use that release to read it");
        }
        try {
            return new Backup(
                    id,
                    Instant.ofEpochMilli(Long.parseLong(values.getOrDefault("moment", ""))),
                    values.getOrDefault("stream", ""),
                    Long.parseLong(values.getOrDefault("from", "")),
                    Long.parseLong(values.getOrDefault("to", "")),
                    Part.of(values.getOrDefault("data", "")),
                    Part.of(values.getOrDefault("changes", "")),
                    values.containsKey("users") ? Part.of(values.getOrDefault("users", "")) : null,
                    Integer.parseInt(values.getOrDefault("revision", "1")));
        } catch (NumberFormatException | IOException e) {
            throw new IOException("the backup " + id + " is damaged: its manifest is incomplete", e);
        }
    }
}
