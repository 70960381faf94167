package dev.balsa.proxy.testkit;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command of a RESP2 client that has selected no database. Every outcome is reported as one string; a test overrides
 * the callbacks for which it needs more detail.
 */
public abstract class FakeRequest implements Request {
    private final EventLoop loop;
    private final CommandSpec spec;

    /** @param spec the spec of an existing command */
    protected FakeRequest(EventLoop loop, @Nullable CommandSpec spec) {
        this.loop = loop;
        this.spec = Objects.requireNonNull(spec);
    }

    /** @param outcome the reply with spaces for CR LF, {@code not executed} or {@code unknown} */
    protected abstract void ended(String outcome);

    protected static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
    }

    @Override
    public CommandSpec spec() {
        return spec;
    }

    @Override
    public long clientId() {
        return 1;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        ended(text(bytes, offset, length).strip().replace("\r\n", " "));
    }

    @Override
    public void notExecuted(Refusal refusal, Args args) {
        ended("not executed");
    }

    @Override
    public void outcomeUnknown(String reason) {
        ended("unknown");
    }
}
