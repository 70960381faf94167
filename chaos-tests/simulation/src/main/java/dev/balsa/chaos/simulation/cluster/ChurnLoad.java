package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.workload.RandomCommands;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Clients that change a few values of all types in quick succession, so that every command meets a value that is
 * migrating. {@code HandoverWatch} compares the values when their slots change the owner.
 */
final class ChurnLoad extends Sessions {
    private static final Templates COMMANDS = new Templates("deterministic-commands.txt");
    private static final Templates EXPIRING = new Templates("expiring-commands.txt");
    private static final Templates FILLING = new Templates("filling-commands.txt");
    private static final List<String> TAGS = Convergence.TAGS;
    /** A flush restarts a migration, and the scripts use keys of other slots. */
    private static final Set<String> LEFT_OUT = Set.of("FLUSHDB", "SWAPDB", "EVAL");

    private static final int BURST = 6;
    private static final int FILL_ONE_IN = 20;

    private final RandomCommands described = new RandomCommands(random, Set.of("MOVE", "COPY"));
    private final Templates commands = COMMANDS.some(random);
    private final int expiringOneIn = any(List.of(3, 30));
    private long serial;

    ChurnLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            var _ = session.call("SELECT", ArbitraryLoad.DATABASE);
            for (String tag : TAGS) {
                fill(session, tag);
            }
            while (pause()) {
                String tag = TAGS.stream().filter(this::isMigrating).findFirst().orElseGet(() -> any(TAGS));
                if (random.nextInt(FILL_ONE_IN) == 0) {
                    fill(session, tag);
                }
                session
                        .call(Stream.generate(() -> next(tag))
                                .filter(ChurnLoad::changesValues)
                                .limit(BURST)
                                .toList())
                        .stream()
                        .filter(reply -> !(reply instanceof RespReply.Error))
                        .forEach(_ -> countSuccess());
            }
        }
    }

    private static boolean changesValues(List<String> command) {
        Command row = Commands.TABLE.find(Args.of(command.toArray(String[]::new)));
        return row != null && row.spec().isWrite() && !LEFT_OUT.contains(command.getFirst());
    }

    /** Makes values so large that they migrate in tiny pieces. */
    private void fill(Session session, String tag) throws IOException {
        var _ = session.call(FILLING.next(random, name -> variable(name, tag)));
    }

    private boolean isMigrating(String tag) {
        int slot = Slots.slot(Args.of(tag), 0);
        return cluster.nodes().stream()
                .flatMap(node -> cluster.replicas(node).stream())
                .anyMatch(replica -> replica.state().slots().coming().get(slot));
    }

    private List<String> next(String tag) {
        return random.nextInt(4) == 0
                ? described.next()
                : (random.nextInt(expiringOneIn) == 0 ? EXPIRING : commands)
                        .next(random, name -> variable(name, tag))
                        .getFirst();
    }

    private String variable(String name, String tag) {
        return switch (name) {
            case "key" -> variable(any(List.of("string", "list", "set", "zset", "hash", "stream")), tag);
            case "n" -> Integer.toString(random.nextInt(1, 5));
            case "member" -> "m" + random.nextInt(12);
            case "value", "large" -> ++serial + "v".repeat(random.nextInt(30));
            case "long" -> ++serial + "l".repeat(100);
            case "document" -> "{\"n\":1,\"list\":[]}";
            case "id" -> "*";
            case "db", "otherdb" -> ArbitraryLoad.DATABASE;
            default -> tag + name + random.nextInt(2);
        };
    }

    /** The replicas were checked as they ran. */
    @Override
    public void check() {}
}
