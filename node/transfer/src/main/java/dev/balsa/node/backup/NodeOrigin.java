package dev.balsa.node.backup;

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
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A node that is reached through its client port, with the protocol of a Redis replica. Immutable. */
public record NodeOrigin(SourceAddress address, ConnectOptions access) implements Origin {
    private static final String THE_SOURCE = "the source";
    private static final int TIMEOUT_MILLIS = 10_000;

    private SourceLink open() throws IOException {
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
    public Copy copy() throws IOException {
        SourceLink link = open();
        try {
            link.configure("REPLCONF", "rdb-only", "1");
            return new Followed(link, link.follow("", 0));
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public Changes changes(String stream, long from) throws IOException {
        SourceLink link = open();
        try {
            return new Followed(link, link.follow(stream, from));
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public @Nullable List<String> users() throws IOException {
        try (RespClient client = RespClient.open(address.host() + ":" + address.port(), access, TIMEOUT_MILLIS)) {
            client.send(RespClient.words("ACL", "LIST"));
            return client.receive() instanceof RespReply.Array(List<RespReply> lines)
                    ? lines.stream()
                            .map(line -> new String(((RespReply.Bulk) line).bytes(), StandardCharsets.ISO_8859_1))
                            .toList()
                    : null;
        }
    }

    private record Followed(SourceLink link, SourceLink.Answer answer) implements Copy, Changes {
        @Override
        public String stream() {
            return answer.id();
        }

        @Override
        public long from() {
            return answer.offset();
        }

        @Override
        public void data(OutputStream into, LongConsumer progress) throws IOException {
            link.copy(into, progress);
        }

        @Override
        public byte[] changes() throws IOException {
            return link.rest();
        }

        @Override
        public int read(byte[] into) throws IOException {
            return link.read(into);
        }

        @Override
        public void acknowledge(long place) throws IOException {
            link.acknowledge(place);
        }

        @Override
        public void close() {
            link.close();
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
