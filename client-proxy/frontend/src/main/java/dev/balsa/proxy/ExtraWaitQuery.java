package dev.balsa.proxy;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Asks the nodes in turn by how much their slowness prolongs an election. A proxy has no Raft replica that could
 * measure it. Owned by the event loop of the topology.
 */
final class ExtraWaitQuery implements Runnable {
    /** A node of an older release replies with an error, and is asked again after this time. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Topology topology;
    private final Map<String, Long> millisByNode = new HashMap<>();
    private long notBeforeNanos = System.nanoTime();
    private int turn;

    ExtraWaitQuery(Topology topology) {
        this.topology = topology;
    }

    @Override
    public void run() {
        if (System.nanoTime() - notBeforeNanos < 0) {
            return;
        }
        List<String> nodes = topology.addresses();
        millisByNode.keySet().retainAll(nodes);
        String node = nodes.get(Math.floorMod(turn++, nodes.size()));
        var _ = topology.upstreams()
                .ask(topology.loop(), node, InternalCommand.EXTRA_WAIT.args())
                .whenComplete((reply, failure) -> {
                    millisByNode.remove(node);
                    if (failure == null && RespReply.parse(reply) instanceof RespReply.Int(long millis)) {
                        millisByNode.put(node, millis);
                    } else if (failure == null) {
                        notBeforeNanos = System.nanoTime() + PAUSE_NANOS;
                    }
                    topology.extraWait().set(millisByNode.values().stream().reduce(0L, Math::max));
                });
    }
}
