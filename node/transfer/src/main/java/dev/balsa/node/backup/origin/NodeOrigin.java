package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.CommandSplitter;
import dev.balsa.node.backup.GapException;
import dev.balsa.node.backup.Origin;
import dev.balsa.node.backup.Owner;
import dev.balsa.node.backup.RecoveryPointMarker;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A node that is reached through its client port, with the protocol of a Redis replica. */
public final class NodeOrigin implements Origin, AutoCloseable {
    private static final String THE_SOURCE = "the source";
    private static final int TIMEOUT_MILLIS = 10_000;

    private final SourceAddress address;
    private final ConnectOptions access;
    private final @Nullable BufferSpace space;
    private volatile @Nullable FollowedStream stream;

    /** @param space buffers the changes; null if only copies are taken */
    public NodeOrigin(SourceAddress address, ConnectOptions access, @Nullable BufferSpace space) {
        this.address = address;
        this.access = access;
        this.space = space;
    }

    SourceLink open() throws IOException {
        try {
            return greeted();
        } catch (UserError e) {
            throw new UserError(named(e));
        } catch (IOException e) {
            throw new IOException(named(e), e);
        }
    }

    /** Adds the node's address to an error message, in place of "the source". */
    private String named(Exception e) {
        String what = e instanceof IOException io ? IoErrors.reason(io) : String.valueOf(e.getMessage());
        return what.startsWith(THE_SOURCE)
                ? address + what.substring(THE_SOURCE.length())
                : what.startsWith(address.toString()) ? what : address + ": " + what;
    }

    private SourceLink greeted() throws IOException {
        SourceLink link = new SourceLink(address, access);
        try {
            link.configure("REPLCONF", "balsa-keeps", "1");
            return link;
        } catch (UserError e) {
            link.close();
            throw String.valueOf(e.getMessage()).contains("Unrecognized")
                    ? new UserError(address + " is not a Balsa node, or runs an older release that does not support"
                            + " backups")
                    : e;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public Owner owner() throws IOException {
        try (SourceLink link = open()) {
            try {
                return Owner.parse(link.query("REPLCONF", "balsa-owner", "?"));
            } catch (UserError e) {
                if (String.valueOf(e.getMessage()).contains("Unrecognized")) {
                    return Owner.UNKNOWN;
                }
                throw new IOException(named(e), e);
            }
        }
    }

    @Override
    public Copy copy(Target target) throws IOException {
        try (SourceLink link = open()) {
            link.configure("REPLCONF", "rdb-only", "1");
            SourceLink.Answer start = link.follow("", 0);
            target.data(into -> link.copy(into, _ -> {}));
            byte[] changes = link.rest();
            AtomicLong millis = new AtomicLong(RecoveryPointMarker.NONE);
            CommandSplitter commands = new CommandSplitter(command -> millis.set(RecoveryPointMarker.millis(command)));
            commands.add(changes, changes.length);
            if (!commands.isComplete() || millis.get() == RecoveryPointMarker.NONE) {
                throw new IOException("the node closed the connection before the copy was complete");
            }
            target.changes(into -> into.write(changes));
            String id = FollowedStream.markId(start.id(), start.offset() + changes.length);
            return new Copy(new Mark(id, Instant.ofEpochMilli(millis.get()), "", users()), start.id(), start.offset());
        }
    }

    @Override
    public Position start() throws IOException {
        close();
        FollowedStream followed = FollowedStream.start(this, Objects.requireNonNull(space));
        stream = followed;
        return followed.first();
    }

    private FollowedStream streamAt(Position position) throws GapException {
        FollowedStream followed = stream;
        if (followed == null || !followed.first().witness().equals(position.witness())) {
            throw new GapException("'balsa backup keep' was not connected");
        }
        return followed;
    }

    @Override
    public List<Mark> marks(Position after, int count) throws IOException {
        return streamAt(after).marks(count);
    }

    @Override
    public Position write(Position after, Mark mark, OutputStream into) throws IOException {
        return streamAt(after).write(after, mark, into);
    }

    @Override
    public void release(Position archived) {
        Objects.requireNonNull(stream).release(archived);
    }

    @Override
    public void close() {
        FollowedStream followed = stream;
        stream = null;
        if (followed != null) {
            followed.close();
        }
    }

    /** Returns the users as the lines of an ACL file, or null if the account may not read them. */
    @Nullable
    List<String> users() throws IOException {
        try (RespClient client = RespClient.open(address.host() + ":" + address.port(), access, TIMEOUT_MILLIS)) {
            client.send(RespClient.words("ACL", "LIST"));
            return client.receive() instanceof RespReply.Array(List<RespReply> lines)
                    ? lines.stream()
                            .map(line -> new String(((RespReply.Bulk) line).bytes(), StandardCharsets.ISO_8859_1))
                            .toList()
                    : null;
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
