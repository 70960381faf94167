package dev.balsa.node.backup;

import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/*
 * A backup is an appendonly directory: redis-server and `balsa import` load it as it stands.
 *
 *     ID/data.rdb                      all groups, each a little before the moment
 *     ID/changes.aof                   what they did up to the moment, some milliseconds
 *     ID/users.acl                     the users, as an aclfile
 *     ID/appendonly.aof.manifest       names both, and in remarks all that is below; written last
 *     log/STREAM/FROM-TO-MILLIS.aof    what came later, if the log is kept
 *     users/MILLIS.acl                 the users whenever they changed, if the log is kept
 *
 * Revision 2 adds the users and logs the expiration of hash fields. Readers of version 1 can ignore both, so the
 * revision is a remark of its own.
 */

/**
 * Everything at one moment, by its manifest. Immutable.
 *
 * @param id begins with the time
 * @param recoveryPoint that it is the state of
 * @param stream in which a node has told of each change
 * @param from place in the stream where the changes in it begin
 * @param to place in the stream that is the moment
 * @param users null if the backup has none
 */
public record Backup(String id, Instant recoveryPoint, String stream, long from, long to, Part data, Part changes,
        @Nullable Part users, int revision) {
    static final int REVISION = 2;
    static final String USERS = "/users.acl";
    static final String MANIFEST = "/appendonly.aof.manifest";
    static final String DATA = "/data.rdb";
    static final String CHANGES = "/changes.aof";
    private static final int VERSION = 1;
    private static final String REMARK = "#balsa-";

    /** A file, by its length and its SHA-256. */
    public record Part(long bytes, String sum) {
        static Part of(String text) throws IOException {
            String[] words = text.split(" ", -1);
            if (words.length != 2) {
                throw new IOException("'" + text + "' is no length and checksum");
            }
            return new Part(Long.parseLong(words[0]), words[1]);
        }

        @Override
        public String toString() {
            return bytes + " " + sum;
        }
    }

    /** What its files take. */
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
            throw new UserError("the backup " + id + " is sealed: name its key with --key-file");
        }
        Map<String, String> said = new HashMap<>();
        new String(manifest, StandardCharsets.US_ASCII).lines().filter(line -> line.startsWith(REMARK))
                .forEach(line -> {
                    String[] parts = line.substring(REMARK.length()).split(" ", 2);
                    said.put(parts[0], parts.length < 2 ? "" : parts[1]);
                });
        String version = said.getOrDefault("backup", "");
        if (version.matches("[0-9]{1,9}") && Integer.parseInt(version) > VERSION) {
            throw new IOException("the backup " + id + " was written by a newer Balsa: use that one to read it");
        }
        try {
            return new Backup(id, Instant.ofEpochMilli(Long.parseLong(said.getOrDefault("moment", ""))),
                    said.getOrDefault("stream", ""), Long.parseLong(said.getOrDefault("from", "")),
                    Long.parseLong(said.getOrDefault("to", "")), Part.of(said.getOrDefault("data", "")),
                    Part.of(said.getOrDefault("changes", "")),
                    said.containsKey("users") ? Part.of(said.getOrDefault("users", "")) : null,
                    Integer.parseInt(said.getOrDefault("revision", "1")));
        } catch (NumberFormatException | IOException e) {
            throw new IOException("the backup " + id + " is damaged: its manifest is not whole", e);
        }
    }
}
