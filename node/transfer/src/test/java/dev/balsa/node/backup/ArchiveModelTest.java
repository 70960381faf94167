package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.proto.error.UserError;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The writer, the merge, the pruning and the restore under random faults of the store and the cluster. */
@Integration
class ArchiveModelTest {
    private static final int RUNS = Integer.getInteger("balsa.archive.runs", 3);
    /** Long enough for a merge. */
    private static final int SECONDS = 5_200;

    private static final Duration RETENTION = Duration.ofMinutes(25);

    static LongStream seeds() {
        long first = Seed.of(ArchiveModelTest.class);
        return LongStream.range(first, first + RUNS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void failovers_resharding_and_outages_of_the_store_leave_no_gap(long seed, @TempDir Path directory)
            throws IOException {
        Run run = new Run(seed, directory, false);
        BackupModel model = run.play();

        assertThat(model.lines).filteredOn(line -> line.startsWith("gap")).isEmpty();
        assertThat(model.catalog().periods())
                .singleElement()
                .extracting(Period::from, InstanceOfAssertFactories.INSTANT)
                .isBetween(
                        model.now().minus(RETENTION.multipliedBy(2)),
                        model.now().minus(RETENTION));
        assertThat(model.store.files.keySet().stream().filter(name -> name.matches("changes/[^/]*/0/.*")))
                .hasSizeLessThan(60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void after_losses_and_damage_a_moment_is_restored_exactly_or_refused_with_its_cause(
            long seed, @TempDir Path directory) throws IOException {
        assertThat(new Run(seed, directory, true).play().lines).anyMatch(line -> line.startsWith("gap"));
    }

    private static final class Run {
        private final Random random;
        private final boolean harsh;
        private final BackupModel model;
        private final ModelCluster cluster;
        private final Set<String> damaged = new TreeSet<>();
        private int victim = -1;
        private int outageEnds;

        Run(long seed, Path directory, boolean harsh) throws IOException {
            this.harsh = harsh;
            random = new Random(seed);
            model = new BackupModel(random, directory, Duration.ofMinutes(5), RETENTION);
            cluster = model.cluster;
        }

        private boolean chance(int seconds) {
            return random.nextInt(seconds) == 0;
        }

        BackupModel play() throws IOException {
            model.busy(5);
            cluster.meanwhile = this::load;
            model.store.faultRate = 0.15;
            for (int second = 0; second < SECONDS; second++) {
                if (second / 100 % 5 != 0) {
                    load();
                }
                tolerableFaults(second);
                if (harsh) {
                    losses(second);
                }
                model.second();
                if (chance(100)) {
                    check();
                }
            }
            model.store.faultRate = 0;
            model.store.reachable = true;
            model.store.completeStalled();
            cluster.nodes.forEach(node -> node.space.limit(1 << 20));
            model.busy(400);
            check();
            Restoration.Result newest = model.restore(Instant.MAX);
            assertThat(newest.problems()).isEmpty();
            assertThat(newest.moment()).isAfter(model.now().minusSeconds(7));
            assertThat(model.lines)
                    .filteredOn(line -> line.contains("Exception") || line.contains("Error"))
                    .isEmpty();
            return model;
        }

        private void load() {
            while (!chance(3)) {
                if (chance(5)) {
                    cluster.migrate();
                } else {
                    cluster.write();
                }
            }
            if (chance(200)) {
                cluster.changeUsers();
            }
        }

        private void tolerableFaults(int second) {
            if (second % 150 == 0) {
                outageEnds = second + random.nextInt(60);
            }
            model.store.reachable = second >= outageEnds;
            if (chance(10)) {
                model.store.completeStalled();
            }
            if (second % 500 == 100) {
                victim = random.nextInt(ModelCluster.NODES);
                cluster.nodes.get(victim).up = false;
            } else if (second % 500 == 170) {
                cluster.nodes.get(victim).restart();
            }
            // Two elections in a row, with a missed cut between them, would be a real gap.
            if (model.leader == victim || second % 5 == 0 && chance(12)) {
                // A node that has just restarted lacks the recovery points of an outage.
                cluster.millis += 2_000;
                model.elect((victim + 1 + random.nextInt(ModelCluster.NODES - 1)) % ModelCluster.NODES);
            }
            if (chance(200)) {
                cluster.addGroup();
            } else if (chance(150)) {
                cluster.removeGroup();
            }
        }

        private void losses(int second) {
            if (second % 1_500 == 700) {
                cluster.loseWrites(true);
                model.elect(model.leader);
            }
            if (chance(200)) {
                long bytes = chance(3) ? 2_000 : 1 << 20;
                cluster.nodes.forEach(node -> node.space.limit(bytes));
            }
            if (chance(300)) {
                cluster.write();
                cluster.millis += 20_000;
            }
            if (second > 600 && chance(300)) {
                List<String> names = model.store.files.keySet().stream()
                        .filter(name -> !name.startsWith(Segment.ROOT) || chance(10))
                        .toList();
                String name = names.get(random.nextInt(names.size()));
                damaged.add(name);
                if (chance(3)) {
                    model.store.files.remove(name);
                } else {
                    model.store.flip(name, random.nextInt(1 << 20));
                }
            }
        }

        /** Tries a random moment, a recent one, and both sides of the end of a period. */
        private void check() throws IOException {
            Catalog catalog = model.catalog();
            assertThat(catalog.entries())
                    .allMatch(entry -> harsh || entry.periods().size() == 1);
            List<Period> periods = catalog.periods();
            Period some = periods.get(random.nextInt(periods.size()));
            for (Instant time : List.of(
                    model.now().minusMillis(random.nextLong(RETENTION.toMillis())),
                    model.now().minusMillis(random.nextInt(100_000)),
                    some.from(),
                    some.to(),
                    some.to().plusMillis(1))) {
                if (periods.stream().anyMatch(period -> period.contains(time))) {
                    checkListed(time);
                } else {
                    assertThatThrownBy(() -> model.restore(time))
                            .isInstanceOf(UserError.class)
                            .hasMessageContaining("there is no recovery point for " + time);
                }
            }
        }

        private static boolean blames(String message, String file, Instant time) {
            Segment segment = Segment.parse(file);
            return Stream.of(file.split("/", -1)).allMatch(message::contains)
                    || segment != null
                            && message.startsWith("the segment of the log after")
                            && !segment.from().time().isAfter(time);
        }

        private void checkListed(Instant time) throws IOException {
            try {
                assertThat(model.restore(time).problems()).isEmpty();
            } catch (DamagedException e) {
                String message = String.valueOf(e.getMessage());
                assertThat(damaged).as(message).anyMatch(name -> blames(message, name, time));
            }
        }
    }
}
