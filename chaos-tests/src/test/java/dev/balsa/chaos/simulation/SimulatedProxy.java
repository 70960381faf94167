package dev.balsa.chaos.simulation;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.task.LoopClock;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import dev.balsa.proxy.twophase.GroupClient;
import dev.balsa.proxy.twophase.TransactionCoordinator;
import dev.balsa.proxy.twophase.TransactionResult;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** The product's transaction coordinator in a proxy that may crash between any two messages. */
final class SimulatedProxy implements GroupClient, RouteLimits {
    private static final CommandIndex COMMANDS =
            new CommandIndex(Commands.TABLE.all().stream().map(Command::spec).toList());

    private final SimulatedNetwork network;
    private final LeaderTable leaders;
    private final TransactionCoordinator coordinator;
    private boolean busy;
    private boolean crashed;

    SimulatedProxy(SimulatedNetwork network, LeaderTable leaders, Random random) {
        this.network = network;
        this.leaders = leaders;
        coordinator = new TransactionCoordinator(random.nextLong(Long.MAX_VALUE / 2));
    }

    boolean isBusy() {
        return busy;
    }

    void crash() {
        crashed = true;
    }

    /** Runs a command as a transaction, and passes its reply on if it commits. */
    void run(Args command, Consumer<RespReply> committed) {
        busy = true;
        coordinator.run(this, new CrossGroupCommand(COMMANDS, 0, command), result -> {
            busy = false;
            if (result instanceof TransactionResult.Committed(byte[] reply)) {
                committed.accept(RespReply.parse(reply));
            }
        });
    }

    @Override
    public void send(int group, List<byte[]> words, Consumer<Response> then) {
        if (!crashed) {
            network.send(group, RequestBytes.request(words), then);
        }
    }

    @Override
    public SlotMap slots() {
        return leaders.owners().actual();
    }

    @Override
    public RouteLimits limits() {
        return this;
    }

    @Override
    public LoopClock clock() {
        return network;
    }

    @Override
    public int protocol() {
        return 2;
    }

    @Override
    public GroupClient in(int database) {
        return this;
    }

    @Override
    public long routeTimeoutMillis() {
        return 300;
    }

    @Override
    public long busyWaitMillis() {
        return 300;
    }
}
