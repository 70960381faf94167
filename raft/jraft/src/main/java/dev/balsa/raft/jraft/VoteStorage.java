package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import dev.balsa.raft.jraft.timing.ElectionTiming;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistent term and vote of a replica. Unlike JRaft's own storage, it has a checksum, and a missing file on a
 * replica that has voted is an error, not term 0, because a lost vote could be granted twice in one term. Space for the
 * next vote is reserved, so members with full disks can still elect a leader to serve reads.
 *
 * <pre>
 * term 8 bytes | vote as text, empty = none
 * </pre>
 *
 * Called under the node's write lock; the term may be read from any thread.
 */
final class VoteStorage implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(VoteStorage.class);
    private static final String FILE_NAME = "votes";
    private static final int MAGIC = 0x42564f31; // BVO1

    private final Path file;
    private final AdmittedCandidate candidate;
    private @Nullable NodeImpl node;
    private @Nullable ElectionTiming timing;
    /** Persisted before any vote is granted in it, so other threads may read it at any time; see TermSource. */
    private volatile long term;
    /**
     * Set after a failed write. JRaft briefly continues in the new term, and a later vote must not be persisted with
     * the old term.
     */
    private boolean failed;

    private PeerId vote = PeerId.emptyPeer();

    VoteStorage(Path directory, AdmittedCandidate candidate) {
        this.candidate = candidate;
        this.file = directory.resolve(FILE_NAME);
    }

    /** Writes term 0 without a vote for a replica that starts for the first time. */
    static void create(Path directory) throws IOException {
        DiskSync.createDirectories(directory);
        SafeFile.write(directory.resolve(FILE_NAME), MAGIC, new byte[Long.BYTES]);
    }

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE_NAME));
    }

    /** The term that was written last. Throws when the file is missing or damaged. */
    static long termIn(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            throw new DamagedFileException(file, 0, "it is missing");
        }
        byte[] content = SafeFile.read(file, MAGIC);
        decodeVote(file, content);
        return ByteBuffer.wrap(content).getLong();
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        timing = RaftNodeOptions.timingOf(node);
        try {
            byte[] content = SafeFile.readToKeep(file, MAGIC);
            vote = decodeVote(file, content);
            term = ByteBuffer.wrap(content).getLong();
            timing.onOpened(term);
            SafeFile.reserveSpace(file);
            return true;
        } catch (IOException e) {
            LOG.error("cannot read term and vote: {}", e.getMessage(), e);
            return false;
        }
    }

    private static PeerId decodeVote(Path file, byte[] content) throws DamagedFileException {
        var vote = PeerId.emptyPeer();
        if (content.length < Long.BYTES) {
            throw new DamagedFileException(file, 0, "it is too short");
        }
        String text = new String(content, Long.BYTES, content.length - Long.BYTES, StandardCharsets.UTF_8);
        if (!text.isEmpty() && !vote.parse(text)) {
            throw new DamagedFileException(file, Long.BYTES, "the vote is not a valid member name: " + text);
        }
        return vote;
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId newVote) {
        if (failed) {
            return false;
        }
        byte[] text = newVote.isEmpty() ? new byte[0] : newVote.toString().getBytes(StandardCharsets.UTF_8);
        byte[] content = ByteBuffer.allocate(Long.BYTES + text.length)
                .putLong(newTerm)
                .put(text)
                .array();
        ElectionTiming timed = Objects.requireNonNull(timing);
        timed.onVoteWriting(System.nanoTime());
        try {
            SafeFile.write(file, MAGIC, content);
            SafeFile.reserveSpace(file);
            term = newTerm;
            vote = newVote.copy();
            return node == null || !newVote.equals(node.getServerId()) || candidate.tryCampaign(node);
        } catch (IOException e) {
            failed = true;
            LOG.error("cannot write term {} and vote {} to {}", newTerm, newVote, file, e);
            NodeImpl owner = node;
            if (owner != null) {
                owner.onError(new RaftException(
                        ErrorType.ERROR_TYPE_META, RaftError.EIO, "cannot write %s: %s", file, e.getMessage()));
            }
            return false;
        } finally {
            timed.onVoteWritten(term, System.nanoTime());
        }
    }

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, vote);
    }

    @Override
    public boolean setVotedFor(PeerId newVote) {
        return setTermAndVotedFor(term, newVote);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public PeerId getVotedFor() {
        return vote.copy();
    }

    @Override
    public void shutdown() {
        // Everything has been written.
    }
}
