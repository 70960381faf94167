package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that the process itself makes. The callback receives the {@link Response} on the backend's thread. */
public final class InternalRequest implements Request {
    private final CommandSpec spec;
    private final @Nullable EventLoop loop;
    private final Consumer<Response> callback;
    private @Nullable Request client;
    private int database;
    private int protocol = 2;

    /** @param loop null if the backend must answer before {@link Backend#submit} returns */
    public InternalRequest(CommandSpec spec, @Nullable EventLoop loop, Consumer<Response> callback) {
        this.spec = spec;
        this.loop = loop;
        this.callback = callback;
    }

    /** Creates a request that replaces a client's request, with the same identity and blocking state. */
    public static InternalRequest intercepting(Request client, Consumer<Response> callback) {
        InternalRequest request = new InternalRequest(client.spec(), client.loop(), callback);
        request.client = client;
        return request.database(client.database()).protocol(client.protocol());
    }

    public InternalRequest database(int index) {
        database = index;
        return this;
    }

    public InternalRequest protocol(int version) {
        protocol = version;
        return this;
    }

    @Override
    public CommandSpec spec() {
        return spec;
    }

    @Override
    public EventLoop loop() {
        return Objects.requireNonNull(loop, "the caller waits for the reply");
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public int protocol() {
        return protocol;
    }

    @Override
    public long clientId() {
        return client == null ? 0 : client.clientId();
    }

    @Override
    public long sessionId() {
        return client == null ? 0 : client.sessionId();
    }

    @Override
    public long number() {
        return client == null ? 0 : client.number();
    }

    @Override
    public long startedNanos() {
        return client == null ? 0 : client.startedNanos();
    }

    @Override
    public @Nullable Unblock unblocked() {
        return client == null ? null : client.unblocked();
    }

    @Override
    public void waits() {
        if (client != null) {
            client.waits();
        }
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        callback.accept(new Response.Reply(Arrays.copyOfRange(bytes, offset, offset + length)));
    }

    @Override
    public void notExecuted(Refusal refusal, Args args) {
        callback.accept(new Response.Refused(refusal, args));
    }

    @Override
    public void outcomeUnknown(String reason) {
        callback.accept(new Response.Unknown(reason));
    }
}
