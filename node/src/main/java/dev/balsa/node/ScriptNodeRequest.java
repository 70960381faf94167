package dev.balsa.node;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.util.concurrent.locks.LockSupport;

/** A command that a script asks the node that it runs on: answered at once, or refused. Thread-safe by its lock. */
final class ScriptNodeRequest implements Request {
    private static final double SLEEP_MAX_SECONDS = 1;
    static final String REFUSED = "ERR This Redis command is not allowed from script";

    private final CommandSpec spec;
    private final RespWriter answer;
    private boolean open = true;

    ScriptNodeRequest(CommandSpec spec, RespWriter answer) {
        this.spec = spec;
        this.answer = answer;
    }

    /** DEBUG SLEEP: nobody is served meanwhile, which is what it is for. */
    static void sleep(Args args, RespWriter reply) {
        try {
            LockSupport.parkNanos((long) (Math.clamp(Double.parseDouble(args.text(2)), 0, SLEEP_MAX_SECONDS) * 1e9));
            reply.ok();
        } catch (NumberFormatException e) {
            reply.error("ERR value is not a valid float");
        }
    }

    @Override
    public CommandSpec spec() {
        return spec;
    }

    @Override
    public int protocol() {
        return answer.protocol();
    }

    /** There is none: nothing may be done later. */
    @Override
    public EventLoop loop() {
        throw new UnsupportedOperationException("a script waits for the answer");
    }

    @Override
    public synchronized void reply(byte[] bytes, int offset, int length) {
        if (open) {
            answer.raw(bytes, offset, length);
            open = false;
        }
    }

    @Override
    public void notExecuted(Refusal refusal, Args args) {
        end();
    }

    @Override
    public void outcomeUnknown(String reason) {
        end();
    }

    /** The script goes on: refuses what has not been answered. */
    synchronized void end() {
        if (open) {
            answer.error(REFUSED);
            open = false;
        }
    }
}
