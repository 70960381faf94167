package dev.balsa.node.archiving;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.backup.origin.BackupPeer;
import dev.balsa.node.backup.origin.ChangeBuffer;
import dev.balsa.node.backup.origin.Cut;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Both sides of BALSA ARCHIVE, which carries the calls of a {@link BackupPeer} to another node. */
record RemotePeer(NodeLinks links, ClusterMap.Node node) implements BackupPeer {
    @Override
    public ChangeBuffer.@Nullable Batch changes(int group, long after, long until) throws IOException {
        return ask("CHANGES", group, after, until) instanceof RespReply.Array(List<RespReply> items)
                ? new ChangeBuffer.Batch(
                        number(items.get(0)), number(items.get(1)), ByteBuffer.wrap(bytes(items.get(2))))
                : null;
    }

    @Override
    public View open(int group) throws IOException {
        List<RespReply> items = ((RespReply.Array) ask("OPEN", group)).items();
        return new View(number(items.get(0)), number(items.get(1)), ByteBuffer.wrap(bytes(items.get(2))));
    }

    @Override
    public long save(long view) throws IOException {
        return number(ask("SAVE", view));
    }

    @Override
    public byte[] read(long view, long offset) throws IOException {
        return bytes(ask("READ", view, offset));
    }

    @Override
    public void close(long view) {
        var _ = send("CLOSE", view);
    }

    CompletableFuture<byte[]> announce(Cut cut, @Nullable Cut archived) {
        return send("CUT", cut.text(), archived == null ? "" : archived.text());
    }

    private CompletableFuture<byte[]> send(Object... words) {
        return links.ask(node, InternalCommand.ARCHIVE.args(words));
    }

    private RespReply ask(Object... words) throws IOException {
        RespReply reply = RespReply.parse(Futures.await(send(words)));
        if (reply instanceof RespReply.Error(String line)) {
            throw new IOException(node.host() + " replied: " + line);
        }
        return reply;
    }

    private static long number(RespReply reply) {
        return ((RespReply.Int) reply).value();
    }

    private static byte[] bytes(RespReply reply) {
        return ((RespReply.Bulk) reply).bytes();
    }

    /** Answers a request on the node that receives it. */
    static void serve(AdminCall call, LocalPeer local, Supplier<List<String>> users) {
        List<String> words =
                IntStream.range(3, call.args().count()).mapToObj(call::word).toList();
        IntToLongFunction number = i -> Long.parseLong(words.get(i));
        String request = call.word(2) + "/" + words.size();
        call.answerFrom(reply -> {
            switch (request) {
                case "changes/3" -> {
                    ChangeBuffer.Batch batch = local.changes(
                            Integer.parseInt(words.getFirst()), number.applyAsLong(1), number.applyAsLong(2));
                    if (batch == null) {
                        reply.simple("LOST");
                    } else {
                        write(reply, batch.logMillis(), batch.last(), batch.changes());
                    }
                }
                case "open/1" -> {
                    View view = local.open(Integer.parseInt(words.getFirst()));
                    write(reply, view.id(), view.index(), view.slots());
                }
                case "save/1" -> reply.integer(local.save(number.applyAsLong(0)));
                case "read/2" -> reply.bulk(local.read(number.applyAsLong(0), number.applyAsLong(1)));
                case "close/1" -> {
                    local.close(number.applyAsLong(0));
                    reply.ok();
                }
                case "cut/2" -> {
                    local.announced(
                            Cut.parse(words.get(0)),
                            words.get(1).isEmpty() ? null : Cut.parse(words.get(1)),
                            users.get());
                    reply.ok();
                }
                default -> reply.error("ERR syntax error");
            }
        });
    }

    private static void write(RespWriter reply, long first, long second, ByteBuffer bytes) {
        reply.array(3);
        reply.integer(first);
        reply.integer(second);
        reply.bulk(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }
}
