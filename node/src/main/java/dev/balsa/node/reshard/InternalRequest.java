package dev.balsa.node.reshard;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.route.Retry;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A command of this node's own for a group, wherever that is led. Answered once. */
public final class InternalRequest implements Request {
    private final CommandSpec spec;
    private final EventLoop loop;
    private final CompletableFuture<RespReply> answer = new CompletableFuture<>();

    private InternalRequest(CommandSpec spec, EventLoop loop) {
        this.spec = spec;
        this.loop = loop;
    }

    /**
     * Sends it.
     *
     * @param loop any
     * @return the reply; fails for an error reply, and when it is not known what became of it
     */
    static CompletableFuture<RespReply> ask(Backend group, EventLoop loop, List<byte[]> words) {
        Args args = Args.of(words.toArray(byte[][]::new));
        Command command = Objects.requireNonNull(Commands.TABLE.find(args));
        InternalRequest question = new InternalRequest(command.spec(), loop);
        loop.execute(() -> group.submit(question, args));
        return question.answer;
    }

    @Override
    public CommandSpec spec() {
        return spec;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        RespReply reply = RespReply.parse(Arrays.copyOfRange(bytes, offset, offset + length));
        if (bytes[offset] == '-') {
            String line = new String(bytes, offset + 1, length - 3, StandardCharsets.ISO_8859_1);
            answer.completeExceptionally(new IOException(line));
        } else {
            answer.complete(reply);
        }
    }

    @Override
    public void notExecuted(Refusal refusal, Args args) {
        answer.completeExceptionally(new IOException(Retry.errorLine(refusal)));
    }

    @Override
    public void outcomeUnknown(String reason) {
        answer.completeExceptionally(new IOException(reason));
    }
}
