package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftStartException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The identity of a replica, stored next to its log, so that a replica that has lost its data is not mistaken for its
 * former self. Raft requires voters to have persistent state. JRaft lets a replica with an empty directory vote among
 * its configured members, which can elect a leader that lacks acknowledged entries.
 *
 * <p>A replica generates a random {@code id} when it finds an empty directory. It is then <em>new</em>, does not run
 * Raft, and becomes a <em>member</em> in one of two ways:
 *
 * <ul>
 *   <li><b>Bootstrap.</b> All initial members are new. Each queries all others twice, and if the responses are the same
 *       both times, the group is bootstrapped with exactly these ids. Each initial member stores the list. An initial
 *       member that is late (because it was killed in between) still has its id and is accepted; one whose directory
 *       was wiped has a different id and is not.
 *   <li><b>Admission.</b> The leader of an existing group, just confirmed by a quorum, adds it as a new member. A wiped
 *       replica therefore rejoins by being removed and added, which the leader does automatically at its request.
 * </ul>
 *
 * <p>A single-member group bootstraps itself. Immutable.
 *
 * @param initialMembers ids by address; empty for a new or admitted replica
 * @param admission the last entry that was committed when the replica was admitted; zero if it was not, or by an older
 *     release. See {@link VoteProcessor}.
 */
record ReplicaIdentity(
        String id, String group, String self, boolean member, Map<String, String> initialMembers, LogId admission) {
    private static final String FILE_NAME = "identity";
    private static final int MAGIC = 0x42494431; // BID1

    ReplicaIdentity {
        initialMembers = Map.copyOf(initialMembers);
    }

    boolean isInitialMember(String address, String otherId) {
        return otherId.equals(initialMembers.get(address));
    }

    ReplicaIdentity bootstrapped(Map<String, String> by) {
        return new ReplicaIdentity(id, group, self, true, by, admission);
    }

    ReplicaIdentity admitted(LogId committed) {
        return new ReplicaIdentity(id, group, self, true, Map.of(), committed);
    }

    /**
     * Returns the member name of the replica in that directory: the address with which it became a member, regardless
     * of its current address. Before it is a member, its name is its current address.
     */
    static String nameOf(RaftConfig config) {
        try {
            Path file = config.directory().resolve(FILE_NAME);
            ReplicaIdentity known = Files.exists(file) ? decode(SafeFile.read(file, MAGIC)) : null;
            return known != null && known.member ? known.self : config.self();
        } catch (IOException e) {
            // The error is reported when the replica is opened.
            return config.self();
        }
    }

    /** Reads the identity in the group's directory, or generates one if the directory is empty. */
    static ReplicaIdentity readOrDraw(RaftConfig config) throws IOException {
        Path file = config.directory().resolve(FILE_NAME);
        if (!Files.exists(file)) {
            refuseOrphans(config.directory(), file);
            var drawn = new ReplicaIdentity(
                    UUID.randomUUID().toString(), config.group(), config.self(), false, Map.of(), new LogId());
            drawn.write(config.directory());
            return drawn;
        }
        ReplicaIdentity identity = decode(SafeFile.readToKeep(file, MAGIC));
        if (!identity.group.equals(config.group())) {
            throw new RaftStartException(config.directory() + " belongs to group " + identity.group + ", not to group "
                    + config.group() + ": check the configured directory");
        }
        if (!identity.member && !identity.self.equals(config.self())) {
            identity = new ReplicaIdentity(identity.id, identity.group, config.self(), false, Map.of(), new LogId());
            identity.write(config.directory());
        }
        if (identity.member) {
            refuseMissing(config.directory());
        }
        return identity;
    }

    /** Checks the identity, and that no part of the replica is missing. Changes nothing. */
    static void verify(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            refuseOrphans(directory, file);
        } else if (decode(SafeFile.read(file, MAGIC)).member) {
            refuseMissing(directory);
        }
    }

    private static void refuseOrphans(Path directory, Path file) throws IOException {
        if (VoteStorage.exists(directory.resolve(Storages.VOTES))
                || holdsAny(directory.resolve(Storages.LOG))
                || holdsAny(directory.resolve(Storages.SNAPSHOTS))) {
            throw new DamagedFileException(file, 0, "it is missing, though there is a log, a snapshot or a vote");
        }
    }

    /** A term above 0 is written only after the log was first opened, so the log must exist. */
    private static void refuseMissing(Path directory) throws IOException {
        if (VoteStorage.termIn(directory.resolve(Storages.VOTES)) > 0 && !holdsAny(directory.resolve(Storages.LOG))) {
            throw new DamagedFileException(directory.resolve(Storages.LOG), 0, "the log is missing");
        }
    }

    private static boolean holdsAny(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var files = Files.newDirectoryStream(directory)) {
            return files.iterator().hasNext();
        }
    }

    void write(Path directory) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeUTF(id);
            out.writeUTF(group);
            out.writeUTF(self);
            out.writeBoolean(member);
            out.writeInt(initialMembers.size());
            for (var initialMember : new TreeMap<>(initialMembers).entrySet()) {
                out.writeUTF(initialMember.getKey());
                out.writeUTF(initialMember.getValue());
            }
            // Older releases do not read this far.
            if (admission.getTerm() != 0) {
                out.writeLong(admission.getIndex());
                out.writeLong(admission.getTerm());
            }
        }
        SafeFile.write(directory.resolve(FILE_NAME), MAGIC, bytes.toByteArray());
    }

    private static ReplicaIdentity decode(byte[] content) throws IOException {
        try (var in = new DataInputStream(new ByteArrayInputStream(content))) {
            String id = in.readUTF();
            String group = in.readUTF();
            String self = in.readUTF();
            boolean member = in.readBoolean();
            var initialMembers = new TreeMap<String, String>();
            for (int i = in.readInt(); i > 0; i--) {
                initialMembers.put(in.readUTF(), in.readUTF());
            }
            LogId admission = in.available() == 0 ? new LogId() : new LogId(in.readLong(), in.readLong());
            return new ReplicaIdentity(id, group, self, member, initialMembers, admission);
        }
    }
}
