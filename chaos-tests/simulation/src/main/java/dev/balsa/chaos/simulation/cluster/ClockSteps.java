package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Steps the wall clocks of one node or of all, forward or back, and corrects them. A single wrong clock expires no key.
 * After the correction, the log time is right again, and no expired key has returned. No other fault may be active.
 */
record ClockSteps(Cluster cluster, Target target) {
    /** Longer than the nodes need to follow a step of all clocks. */
    private static final int STEP_MILLIS = 4_500;

    private static final int HEAL_SECONDS = 30;
    private static final long TTL_MILLIS = TimeUnit.MINUTES.toMillis(20);
    private static final long ERROR_MAX_MILLIS = 3_000;

    void run() throws InterruptedException {
        awaitRightTime();
        String key = "clock" + target.random.nextLong() + TtlLoad.SUFFIX;
        boolean isSet = call("SET", key, "1", "PX", Long.toString(TTL_MILLIS)).equals("OK");
        boolean all = !Convergence.survivesOneFailure(cluster) || target.random.nextBoolean();
        List<Server> nodes = all ? cluster.nodes() : List.of(leader());
        long offsetMillis = target.random.nextLong(2 * TTL_MILLIS, 10 * TTL_MILLIS) * target.any(List.of(1, 1, -1));
        target.announced(nodes + " by " + offsetMillis + " ms");

        nodes.forEach(node -> node.machine().setWallClock(offsetMillis));
        perhapsRestart(all ? List.of() : cluster.nodes());
        Thread.sleep(STEP_MILLIS);
        boolean hasExpired = call("EXISTS", key).equals(0L);
        nodes.forEach(node -> node.machine().setWallClock(0));
        perhapsRestart(target.random.nextBoolean() ? cluster.nodes() : List.of(leader()));

        if (isSet && hasExpired && (!all || offsetMillis < 0)) {
            throw new Violation("a key expires early, although the clocks of a majority were never ahead");
        }
        awaitRightTime();
        if (isSet && hasExpired && call("EXISTS", key).equals(1L)) {
            throw new Violation("an expired key returns after the clocks were corrected");
        }
    }

    private Server leader() {
        List<Server> leaders = cluster.nodes().stream()
                .filter(node -> cluster.raft().leaders().contains(node.machine()))
                .toList();
        return target.any(leaders.isEmpty() ? cluster.nodes() : leaders);
    }

    private void perhapsRestart(List<Server> nodes) {
        if (target.random.nextInt(3) == 0) {
            nodes.forEach(node -> node.signal(SimulatedProcess::kill));
            nodes.forEach(node -> node.start(0));
        }
    }

    private void awaitRightTime() throws InterruptedException {
        for (String tag : Convergence.TAGS) {
            Progress.await("the log time must return to the true time", HEAL_SECONDS, () -> timeError(tag));
        }
    }

    private String timeError(String tag) {
        long before = System.currentTimeMillis();
        Object reply = call("EVAL", "return redis.call('TIME')[1] * 1000", "1", tag + "probe");
        return reply instanceof Long millis
                        && millis >= before - ERROR_MAX_MILLIS
                        && millis <= System.currentTimeMillis() + ERROR_MAX_MILLIS
                ? ""
                : "at " + before + ", a script finds the time " + reply;
    }

    private Object call(String... command) {
        try (Session session = new Session(target.any(cluster.nodes()), Server.PORT, cluster.log(), "clock")) {
            RespReply reply = session.call(command);
            return Session.plain(reply);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
