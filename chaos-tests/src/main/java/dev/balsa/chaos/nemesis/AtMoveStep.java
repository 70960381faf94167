package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.node.client.ClusterReport;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Has slots move, holds their sender up at a step, and hits the leader of the source, of the target or of the first
 * group right then: each step with each of them in turn.
 */
final class AtMoveStep implements Breakage {
    private static final Pattern MOVING = Pattern.compile("group (\\d+): \\d+ slots are on their way to group (\\d+)");
    /** The map follows three seconds after the last step. */
    private static final int LOOKS = 100;

    private enum Whom { SOURCE, TARGET, FIRST_GROUP }

    private final Harm harm;
    private int turn;

    AtMoveStep(Harm harm) {
        this.harm = harm;
        // Taken in turn, the harms meet all steps and all victims soon.
        this.turn = harm.ordinal() * Tripwire.Step.OF_MOVES.size() - 1;
    }

    /** After so many it has done everything once. */
    static int turns() {
        return Tripwire.Step.OF_MOVES.size() * Whom.values().length;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        Tripwire.Step step = Tripwire.Step.OF_MOVES.get(++turn % Tripwire.Step.OF_MOVES.size());
        Whom whom = Whom.values()[turn % Whom.values().length];
        Wires wires = new Wires(arena);
        wires.lay(step);
        String ordered = MovedSlots.request(arena, random).line();
        List<NodeProcess> held = wires.await(step, LOOKS);
        try {
            if (held == null || held.isEmpty()) {
                throw new FaultMissedException("no process reached " + step + "; " + ordered);
            }
            NodeProcess victim = victim(arena, held.getFirst(), whom, step);
            harm.to(victim, arena);
            return Victims.names(List.of(victim)) + ", " + whom + ", " + step;
        } finally {
            wires.release();
        }
    }

    /** Who is held is the source's leader, but at the map it is the target's, and the source has done its part. */
    private static NodeProcess victim(Arena arena, NodeProcess held, Whom whom, Tripwire.Step step) {
        if (whom == Whom.SOURCE || whom == Whom.TARGET && step == Tripwire.Step.BEFORE_MAP) {
            return held;
        }
        ClusterReport report = Operator.report(held);
        int group = 0;
        for (ClusterReport.Answer answer : report.answers()) {
            Matcher moving = MOVING.matcher(answer.report() == null ? "" : answer.report().text("moving"));
            if (whom == Whom.TARGET && held.isAt(answer.node().clusterAddress()) && moving.find()) {
                group = Integer.parseInt(moving.group(2));
            }
        }
        return leader(arena, report, group, held);
    }

    static NodeProcess leader(Arena arena, ClusterReport report, int group, NodeProcess otherwise) {
        return report.leads().stream().filter(lead -> lead.group().id() == group).map(ClusterReport.Lead::leader)
                .filter(Objects::nonNull)
                .flatMap(leader -> arena.alive().stream().filter(node -> node.isAt(leader.clusterAddress())))
                .findFirst().orElse(otherwise);
    }

    @Override
    public void heal(Arena arena) throws IOException, InterruptedException {
        harm.heal(arena);
    }
}
