package dev.balsa.node.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes are named by letters and each has its own machine. A group's first member is its leader. */
class BalancePlannerTest {
    private static final long GIB = 1L << 30;

    private final List<ClusterMap.Group> groups = new ArrayList<>();
    private final Map<Integer, Load> loads = new HashMap<>();
    private final Map<String, String> zones = new HashMap<>();
    private PlacementPolicy policy = PlacementPolicy.NONE;

    private void group(String members, double busy, long bytes) {
        List<String> nodes = List.of(members.split("", 0));
        nodes.forEach(node -> zones.putIfAbsent(node, node));
        loads.put(groups.size(), new Load(nodes.getFirst(), busy, bytes));
        groups.add(new ClusterMap.Group(groups.size(), List.of(), nodes));
    }

    private ClusterMap map() {
        return new ClusterMap(
                1,
                zones.keySet().stream()
                        .sorted()
                        .map(id -> new ClusterMap.Node(id, id, 1, 2, 3))
                        .toList(),
                groups);
    }

    private Remedy remedy() {
        return new BalancePlanner(map(), policy, loads, zones).remedy();
    }

    @Test
    void a_machine_that_leads_two_busy_groups_gives_one_to_the_idlest_and_no_other_leader_changes() {
        group("abc", 0.5, 0);
        group("bca", 0.2, 0);
        group("cab", 0.1, 0);
        group("abc", 0.4, 0);
        group("bca", 0, 0);
        assertThat(remedy())
                .isEqualTo(new Remedy.Lead("the groups led by a use 90 % of a core, the mean is 40 %", 3, "c"));
        assertThat(groups.stream().map(group -> PreferredLeaders.of(map(), group, policy.choose(3, "c"))))
                .containsExactly("a", "b", "c", "c", "b");
    }

    @Test
    void requests_of_operators_take_precedence() {
        group("abc", 0.5, 0);
        group("abc", 0.4, 0);
        policy = policy.lead(1, "a").drain("b", true);
        assertThat(remedy())
                .isInstanceOfSatisfying(
                        Remedy.Lead.class,
                        lead -> assertThat(lead.group() + lead.node()).isEqualTo("0c"));
        assertThat(PreferredLeaders.of(map(), groups.get(1), policy.choose(1, "c")))
                .isEqualTo("a");
        assertThat(PreferredLeaders.of(map(), groups.get(0), policy.choose(0, "b")))
                .isEqualTo("a");
    }

    @Test
    void nothing_moves_without_a_gain() {
        group("abc", 0.3, GIB);
        group("abc", 0.2, 0);
        assertThat(remedy().why()).startsWith("nothing to do");
        // A transfer would leave the next leader with just as much load.
        loads.put(0, new Load("a", 0.69, 0));
        loads.put(1, new Load("b", 0.01, 0));
        assertThat(remedy().why()).startsWith("nothing to do");
    }

    @Test
    void a_full_node_exchanges_a_large_replica_for_a_small_one_within_the_zones() {
        policy = policy.with(new PlacementPolicy.Spread(1, ""));
        group("ab", 0, 0);
        group("a", 0, 4 * GIB);
        group("a", 0, 3 * GIB);
        group("b", 0, GIB);
        group("b", 0, 2 * GIB);
        assertThat(remedy()).isEqualTo(new Remedy.Swap("one node stores 4096 MB more than another", "a", 1, "b", 4));
    }

    @Test
    void no_exchange_costs_a_group_a_zone() {
        policy = policy.with(new PlacementPolicy.Spread(2, ""));
        group("abcd", 0, 0);
        group("ac", 0, 4 * GIB);
        group("ad", 0, 4 * GIB);
        group("bc", 0, GIB);
        group("bd", 0, GIB);
        assertThat(remedy()).isInstanceOf(Remedy.Swap.class);
        zones.putAll(Map.of("c", "b", "d", "b"));
        assertThat(remedy()).isInstanceOf(Remedy.None.class);
    }

    @Test
    void a_hot_group_sheds_half_of_the_difference_unless_all_are_hot() {
        group("abc", 0.8, 0);
        group("bca", 0.4, 0);
        group("cab", 0.2, 0);
        assertThat(remedy())
                .isInstanceOfSatisfying(
                        Remedy.Shed.class,
                        shed -> assertThat(List.of(shed.source(), shed.target(), (int) Math.round(shed.share() * 1000)))
                                .containsExactly(0, 2, 375));
        loads.put(2, new Load("c", 0.7, 0));
        assertThat(remedy().why()).endsWith("balsa cluster groups 4");
    }

    @Test
    void an_ineffective_remedy_doubles_its_delay_and_leader_transfers_wait_least() {
        ImbalanceTimer timeout = new ImbalanceTimer();
        Remedy shed = new Remedy.Shed("", 0, 1, 0.5);
        assertThat(timeout.left(new Remedy.Lead("", 0, "a"), 0, 600)).isEqualTo(60);
        assertThat(timeout.left(shed, 100, 600)).isEqualTo(600);
        assertThat(timeout.left(shed, 700, 600)).isZero();
        timeout.tried();
        assertThat(timeout.left(shed, 710, 600)).isEqualTo(1_200);
        for (int i = 0; i < 100; i++) {
            timeout.tried();
        }
        assertThat(timeout.left(shed, 720, 600)).isEqualTo(86_400);
        assertThat(timeout.left(new Remedy.None(""), 730, 600)).isEqualTo(600);
        assertThat(timeout.left(shed, 740, 600)).isEqualTo(600);
    }
}
