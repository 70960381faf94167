package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.node.status.ClusterReport;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Starts a slot migration, pauses its sender at a step, and then injects a fault into the leader of the source, the
 * target or the metadata group. It cycles through all combinations of step and victim.
 */
final class AtMoveStep implements Breakage {
    private static final Pattern MOVING = Pattern.compile("group (\\d+): \\d+ slots are on their way to group (\\d+)");
    /** The number of polls. The cluster map is updated three seconds after the last step. */
    private static final int POLLS = 100;

    private enum Role {
        SOURCE,
        TARGET,
        FIRST_GROUP
    }

    private final Harm harm;
    private int turn;

    AtMoveStep(Harm harm) {
        this.harm = harm;
        // Each harm starts at a different offset, so that together they cover all steps and victims sooner.
        this.turn = harm.ordinal() * Tripwire.Step.OF_MOVES.size() - 1;
    }

    /** Returns the number of injections that cover every combination once. */
    static int turns() {
        return Tripwire.Step.OF_MOVES.size() * Role.values().length;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        Tripwire.Step step = Tripwire.Step.OF_MOVES.get(++turn % Tripwire.Step.OF_MOVES.size());
        Role role = Role.values()[turn % Role.values().length];
        Wires wires = new Wires(arena);
        wires.lay(step);
        String ordered = MovedSlots.request(arena, random).line();
        List<NodeProcess> held = wires.await(step, POLLS);
        try {
            if (held == null || held.isEmpty()) {
                throw new FaultMissedException("no process reached " + step + "; " + ordered);
            }
            NodeProcess victim = victim(arena, held.getFirst(), role, step);
            harm.to(victim, arena);
            return Victims.names(List.of(victim)) + ", " + role + ", " + step;
        } finally {
            wires.release();
        }
    }

    /**
     * Chooses the victim. The paused node is the source's leader, except at the map update, where it is the target's
     * leader and the source has finished.
     */
    private static NodeProcess victim(Arena arena, NodeProcess held, Role role, Tripwire.Step step) {
        if (role == Role.SOURCE || role == Role.TARGET && step == Tripwire.Step.BEFORE_MAP) {
            return held;
        }
        ClusterReport report = Operator.report(held);
        int group = 0;
        for (ClusterReport.Answer answer : report.answers()) {
            Matcher moving = MOVING.matcher(
                    answer.report() == null ? "" : answer.report().moving());
            if (role == Role.TARGET && held.isAt(answer.node().clusterAddress()) && moving.find()) {
                group = Integer.parseInt(moving.group(2));
            }
        }
        return leader(arena, report, group, held);
    }

    static NodeProcess leader(Arena arena, ClusterReport report, int group, NodeProcess otherwise) {
        return report.leads().stream()
                .filter(lead -> lead.group().id() == group)
                .map(ClusterReport.Lead::leader)
                .filter(Objects::nonNull)
                .flatMap(leader -> arena.alive().stream().filter(node -> node.isAt(leader.clusterAddress())))
                .findFirst()
                .orElse(otherwise);
    }

    @Override
    public void heal(Arena arena) throws IOException, InterruptedException {
        harm.heal(arena);
    }
}
