package dev.balsa.node.command;

import dev.balsa.node.command.apply.UserRights;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.command.server.CommandCommands;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs Balsa's commands against an in-process keyspace with its own clock. The work that a frontend does before a
 * command runs (unknown names, arity, SELECT) is implemented minimally.
 */
final class EngineServer implements Server {
    private static final int DATABASES = 16;
    private static final long ARENA_BYTES = 2L << 30;

    private final ReplicaState state;
    private final RespWriter reply = new RespWriter(1024);
    private final Scripting scripting = new Scripting(Commands.TABLE, new WithUsers());
    private final CommandCommands commands = new CommandCommands(Commands.TABLE.specs());
    private final @Nullable MemoryTier tier;
    private long nowMillis;
    private int database;
    private long seed = 1;
    private @Nullable ChangeRecorder recorder;

    /** Supplies the ACL permissions with which scripts run. */
    private static final class WithUsers implements Scripting.Surroundings {
        private final UserRights rights = new UserRights();

        @Override
        public Scripting.Rights rights(String user, String rules) {
            return rights.of(user, rules);
        }
    }

    EngineServer(long nowMillis) {
        this(nowMillis, false);
    }

    /** @param checked whether freed memory is overwritten, and each reference is verified */
    EngineServer(long nowMillis, boolean checked) {
        this(nowMillis, checked, ARENA_BYTES);
    }

    EngineServer(long nowMillis, boolean checked, long arenaBytes) {
        state = new ReplicaState(new Keyspace(DATABASES, arenaBytes, checked));
        Placement placement = MemoryTier.requested();
        tier = placement != null ? new MemoryTier(state.keyspace(), placement) : null;
        this.nowMillis = nowMillis;
        state.raiseVersion(ClusterVersion.V2);
    }

    /** Sets the clock, which never moves backwards. */
    void now(long millis) {
        nowMillis = Math.max(nowMillis, millis);
    }

    /** Selects the semantics of commands: Redis 7.2 throughout, or partly 7.0 in scripts. */
    void as72(boolean throughout) {
        version(throughout ? ClusterVersion.NEWEST : ClusterVersion.V1);
    }

    void version(ClusterVersion version) {
        scripting.version(version);
    }

    /** Runs all later commands through the recorder. */
    void recorder(ChangeRecorder observer) {
        recorder = observer;
    }

    /** Returns the state that the commands run against. */
    ReplicaState state() {
        return state;
    }

    /** Sets the size limits of the compact encodings. */
    void limits(EncodingLimits limits) {
        state.keyspace().limits(limits);
    }

    @Override
    public Reply call(List<String> request) throws IOException {
        Args args = Args.of(request.toArray(new String[0]));
        reply.reset();
        state.keyspace().time(nowMillis, nowMillis);
        run(args);
        ByteArrayInputStream in = new ByteArrayInputStream(reply.array(), 0, reply.length());
        Reply read = Reply.read(in);
        if (in.available() > 0) {
            String all = new String(reply.copy(), StandardCharsets.ISO_8859_1);
            throw new IOException(request + " wrote more than one reply: " + all);
        }
        return read;
    }

    private void run(Args args) {
        Command command = Commands.TABLE.find(args);
        if (command == null) {
            String name = args.text(0);
            reply.error(
                    Commands.TABLE.specs().find(args) == null
                            ? "ERR unknown command '" + name + "', with args beginning with: "
                            : CommandError.unknownSubcommand(args.text(1).split("\0", 2)[0], name));
        } else if (!command.spec().accepts(args.count())) {
            reply.error(CommandError.arity(command.spec().name()));
        } else if (command.word().equals("SELECT")) {
            database = Integer.parseInt(args.text(1));
            reply.ok();
        } else if (command.refusal() != null) {
            reply.error(command.refusal());
        } else if (command.spec().name().startsWith("command")) {
            commands.run(args, reply);
        } else {
            Call call = new Call(state, args, reply, scripting).next(database, seed++);
            if (recorder == null) {
                command.body().run(call);
            } else {
                recorder.run(command, call);
            }
            if (command.spec().isWrite()) {
                state.keyspace().reclaim(8);
            }
            if (tier != null) {
                tier.afterCommand();
            }
        }
    }

    @Override
    public void protocol(int version) {
        reply.protocol(version);
    }

    @Override
    public boolean hasVirtualTime() {
        return true;
    }

    @Override
    public void pass(long millis) {
        nowMillis += millis;
    }

    @Override
    public void close() {
        state.close();
    }

    Keyspace keyspace() {
        return state.keyspace();
    }
}
