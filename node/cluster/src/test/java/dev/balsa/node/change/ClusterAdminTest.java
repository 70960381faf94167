package dev.balsa.node.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.node.change.ChangeRequest.Mode;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.controller.SteppedCluster;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The service on five nodes with three groups. A change is written as in BALSA CHANGE, after the word "type". */
class ClusterAdminTest {
    private static final List<String> EXAMPLES = List.of(
            "add-node id " + "6".repeat(40) + " host db6 port 1 cluster-port 2 raft-port 3",
            "remove-node node db2 requires-drain 0",
            "replace-node node db2 successor db3",
            "allow-stop node db2",
            "drain node db2 drained 1",
            "prefer-leader groups 0,1 node db2",
            "clear-leader group 1",
            "set-balance mode off",
            "set-replicas replicas 3 full-replica db2",
            "set-groups count 4 force 0",
            "add-group group 3 node db2",
            "move-slots slots 0-9 target 1 id 1f",
            "cancel",
            "finalize-upgrade version 4");

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(5, 3);

    private final ClusterAccess access = new NodeAccess(cluster.metadata, cluster);
    private final ClusterAdmin admin = new ClusterAdmin(access, cluster);

    private static ChangeRequest request(Mode mode, String change) {
        return ChangeRequest.of(Args.of(("BALSA CHANGE " + mode + " type " + change).split(" ", -1)));
    }

    private Outcome.Plan apply(String change) throws InterruptedException {
        return admin.execute(request(Mode.APPLY, change)).expect(Outcome.Plan.class);
    }

    private Outcome.Progress progress(String change) throws InterruptedException {
        return admin.execute(request(Mode.PROGRESS, change)).expect(Outcome.Progress.class);
    }

    /** Omits the version of the spec, which a repeated migration raises. */
    private List<Object> state() throws Exception {
        ClusterSpec spec = cluster.spec();
        return List.of(
                cluster.map(),
                spec.desired(),
                spec.bootstrapping(),
                spec.policy(),
                cluster.slots(),
                cluster.metadata.read().stopLease());
    }

    private static void assertRefused(Outcome outcome, Code code) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused ->
                                assertThat(refused.code()).as(refused.message()).isEqualTo(code.name()));
    }

    static List<String> examples() {
        return EXAMPLES;
    }

    @Test
    void the_examples_cover_every_change_and_pin_its_encoding() {
        assertThat(EXAMPLES.stream()
                        .<Class<?>>map(
                                change -> request(Mode.PLAN, change).change().getClass()))
                .containsExactlyInAnyOrder(Change.class.getPermittedSubclasses());
        for (String change : EXAMPLES) {
            assertThat(request(Mode.PLAN, change).words().stream()
                            .map(word -> new String(word, StandardCharsets.UTF_8))
                            .collect(Collectors.joining(" ")))
                    .isEqualTo("BALSA CHANGE PLAN type " + change);
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void a_dry_run_and_a_repetition_change_nothing(String change) throws Exception {
        List<Object> before = state();
        assertThat(admin.execute(request(Mode.PLAN, change))
                        .expect(Outcome.Plan.class)
                        .lines())
                .isNotEmpty();
        assertThat(state()).isEqualTo(before);
        apply(change);
        List<Object> after = state();
        assertThat(admin.execute(request(Mode.APPLY, change))).isInstanceOf(Outcome.Plan.class);
        assertThat(state()).isEqualTo(after);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void any_value_in_any_field_gets_an_outcome_or_a_syntax_error(String change) throws Exception {
        for (int field = 2; field < change.split(" ", -1).length; field += 2) {
            for (String value : List.of("", "-1", "0", "2147483647", "99999999999", "dü", "1,,2")) {
                String[] words = change.split(" ", -1);
                words[field] = value;
                String varied = String.join(" ", words);
                Throwable malformed = catchThrowable(() -> request(Mode.PLAN, varied));
                if (malformed != null) {
                    assertThat(malformed).isInstanceOf(IllegalArgumentException.class);
                    continue;
                }
                assertThat(admin.execute(request(Mode.PLAN, varied)))
                        .isInstanceOfAny(Outcome.Plan.class, Outcome.Refused.class);
                assertThat(admin.execute(request(Mode.PROGRESS, varied)))
                        .isInstanceOfAny(Outcome.Progress.class, Outcome.Refused.class);
            }
        }
        assertThatThrownBy(() -> request(Mode.PLAN, change + " urgent 1"))
                .hasMessageContaining("unknown or repeated field");
    }

    @ParameterizedTest
    @CsvSource({
        "remove-node node db2 requires-drain 0, QUORUM",
        "remove-node node db2 requires-drain 1, NOT_DRAINED",
        "allow-stop node db2, QUORUM",
        "replace-node node db2 successor db5, NODE_DOWN",
        "replace-node node db2 successor db2, INVALID",
        "set-groups count 4 force 0, NODE_DOWN",
        "set-groups count 65 force 0, CAPACITY",
        "set-replicas replicas 3, NODE_DOWN",
        "set-replicas replicas 2, INVALID",
        "finalize-upgrade version 4, NODE_DOWN",
        "move-slots slots 0 target 1, SETTINGS",
        "move-slots slots 0 target 9, INVALID",
        "drain node db9 drained 1, INVALID"
    })
    void an_unsafe_change_is_refused_like_its_dry_run_and_changes_nothing(String change, Code code) throws Exception {
        cluster.down.add("db5");
        cluster.lags.put("db4", 5_000L);
        cluster.fields.put("db3", Map.of("migration-obstacle", "the change feed is enabled"));
        List<Object> before = state();
        Outcome outcome = admin.execute(request(Mode.APPLY, change));
        assertRefused(outcome, code);
        assertThat(admin.execute(request(Mode.PLAN, change))).isEqualTo(outcome);
        assertThat(state()).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void a_node_of_the_first_release_prevents_every_change_but_a_restart(String change) throws Exception {
        cluster.fields.put("db5", Map.of("level", 0L, "level-max", 0L));
        Outcome outcome = admin.execute(request(Mode.APPLY, change));
        if (change.startsWith("allow-stop")) {
            assertThat(outcome).isInstanceOf(Outcome.Plan.class);
        } else {
            assertRefused(outcome, Code.UPGRADE_NEEDED);
        }
    }

    /** Pairs of which each change forbids the other, in both orders. */
    static Stream<Arguments> conflicts() {
        return Stream.of(
                        "remove-node node db2 requires-drain 0|remove-node node db3 requires-drain 0",
                        "remove-node node db2 requires-drain 0|replace-node node db3 successor db4",
                        "allow-stop node db2|allow-stop node db3",
                        "set-groups count 4 force 0|set-groups count 2 force 0",
                        "set-groups count 4 force 0|move-slots slots 0-9 target 1",
                        "set-groups count 4 force 0|set-replicas replicas 3",
                        "set-groups count 4 force 0|add-group group 3 node db2",
                        "add-group group 3 node db2|add-group group 3 node db3",
                        "set-replicas replicas 3|set-replicas replicas 1",
                        "set-replicas replicas 3|move-slots slots 0-9 target 1",
                        "move-slots slots 0-9 target 1|move-slots slots 5-15 target 2")
                .map(pair -> pair.split("\\|", -1))
                .flatMap(pair -> Stream.of(Arguments.of(pair[0], pair[1]), Arguments.of(pair[1], pair[0])));
    }

    /** Runs a task between the validation of the first change and its first write. */
    private ClusterAccess beforeFirstWrite(Scheduler.Task task) {
        AtomicBoolean reached = new AtomicBoolean();
        return (ClusterAccess) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterAccess.class}, (_, method, arguments) -> {
                    if (method.getName().equals("call")) {
                        Args message = RequestBytes.request(RequestBytes.words(arguments[1]));
                        boolean reads = message.is(2, "SHOW") || message.length(message.count() - 1) == 0;
                        if (!reads && !reached.getAndSet(true)) {
                            task.run();
                        }
                    }
                    return method.invoke(access, arguments);
                });
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void a_change_that_another_leader_overtakes_is_refused_and_leaves_no_trace(String slow, String fast)
            throws Exception {
        ClusterAdmin deposed = new ClusterAdmin(beforeFirstWrite(() -> apply(fast)), cluster);
        assertThat(deposed.execute(request(Mode.APPLY, slow))).isInstanceOf(Outcome.Refused.class);
        ClusterAdminTest alone = new ClusterAdminTest();
        try (SteppedCluster _ = alone.cluster) {
            alone.apply(fast);
            assertThat(state()).isEqualTo(alone.state());
        }
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void a_change_that_arrives_during_another_waits_and_is_then_refused(String first, String second) throws Exception {
        CompletableFuture<Boolean> validated = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        ClusterAdmin leader = new ClusterAdmin(
                beforeFirstWrite(() -> {
                    validated.complete(true);
                    release.join();
                }),
                cluster);
        CompletableFuture<?> earlier =
                cluster.start(() -> leader.execute(request(Mode.APPLY, first)).expect(Outcome.Plan.class));
        validated.join();
        CompletableFuture<?> later = cluster.start(
                () -> assertThat(leader.execute(request(Mode.APPLY, second))).isInstanceOf(Outcome.Refused.class));
        // A dry run does not wait, and takes as long as the later change would need to overtake.
        assertThat(leader.execute(request(Mode.PLAN, second))).isInstanceOf(Outcome.Plan.class);
        assertThat(later).isNotDone();
        release.complete(true);
        CompletableFuture.allOf(earlier, later).join();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void only_an_upgrade_is_finalized_without_a_leader(String words) throws Exception {
        Change change = request(Mode.APPLY, words).change();
        assertThat(ClusterAdmin.needsLeader(change, access.report())).isTrue();
        cluster.fields.put("db1", Map.of("groups", List.of()));
        assertThat(ClusterAdmin.needsLeader(change, access.report()))
                .isNotEqualTo(words.startsWith("finalize-upgrade"));
    }

    @Test
    void a_follower_decides_nothing() throws Exception {
        cluster.depose();
        assertRefused(
                new AdminRouter(cluster.metadata, cluster, cluster).serve(request(Mode.APPLY, "cancel")),
                Code.NOT_LEADER);
    }

    @Test
    void a_follower_that_lags_does_not_count_for_the_quorum() {
        cluster.down.addAll(List.of("db4", "db5"));
        cluster.lags.put("db2", 5_000L);
        assertThatThrownBy(() -> apply("remove-node node db5 requires-drain 1"))
                .hasMessageContainingAll("would lose its quorum", "5,000 entries behind");
    }

    @ParameterizedTest
    @CsvSource({"db4, db5", "db5, db4"})
    void the_replicas_of_a_removed_node_move_to_the_zone_that_has_none(String east, String north) throws Exception {
        Map.of("db1", "east", "db2", "west", east, "east", north, "north")
                .forEach((host, zone) -> cluster.fields.put(host, Map.of("zone", zone)));
        apply("set-replicas replicas 3");
        cluster.metadata.compareAndSetMap(cluster.map()
                .withGroups(cluster.map().groups().stream()
                        .map(group -> new ClusterMap.Group(
                                group.id(), group.slots(), group.members().subList(0, 3)))
                        .toList()));
        cluster.settle();
        cluster.down.add("db3");
        apply("remove-node node db3 requires-drain 1");
        assertThat(cluster.map().groups())
                .allSatisfy(group ->
                        assertThat(cluster.map().names(group.members())).contains(north));
    }

    @Test
    void a_removal_is_done_when_the_node_has_left_every_group() throws Exception {
        String change = "remove-node node db2 requires-drain 0";
        apply(change);
        assertThat(progress(change))
                .isEqualTo(Outcome.Progress.pending("members are changing in groups 0, 1, 2", 3, 0));
        cluster.settle();
        assertThat(progress(change)).isEqualTo(Outcome.Progress.done(cluster.map()));
    }

    @ParameterizedTest
    @CsvSource({"move-slots slots 0-9 target 1, 10", "set-groups count 4 force 0, 4096"})
    void the_progress_of_a_canceled_change_is_a_refusal(String change, int slots) throws Exception {
        apply(change);
        assertThat(progress(change).steps()).isEqualTo(slots);
        apply("cancel");
        assertRefused(admin.execute(request(Mode.PROGRESS, change)), Code.CANCELED);
    }

    @Test
    void an_interrupted_change_to_all_replicas_is_completed_while_its_leader_is_down() throws Exception {
        ClusterMap map = cluster.map();
        cluster.metadata.compareAndSetMap(
                map.withGroups(map.without(SteppedCluster.node(4).id()).groups()));
        cluster.down.add("db5");
        apply("set-replicas replicas 0");
        assertThat(cluster.map().groups()).isEqualTo(map.groups());
    }
}
