package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A group that replicates another server applies each of its changes once, and adopts its time. */
final class SourceTest {
    private static final String ID = "f".repeat(40);

    @RegisterExtension
    final AppliedLog log = new AppliedLog(2);

    @TempDir
    Path directory = Path.of("");

    private void apply(long millis, String... commands) {
        log.apply(
                millis,
                Stream.of(commands).map(command -> Args.of(command.split(" "))).toArray(Args[]::new));
    }

    private static long integer(Database database, String key) {
        long ref = find(database, key);
        return ref == Keyspace.MISSING ? Long.MIN_VALUE : database.integer(ref);
    }

    private static long find(Database database, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
        return database.find(bytes, 0, bytes.length);
    }

    @Test
    void applied_offsets_are_skipped_and_a_gap_is_refused() {
        apply(1_000, "SET old 1", "BALSA FOLLOW k BEGIN - " + ID);
        assertThat(find(log.keyspace().database(0), "old")).isEqualTo(Keyspace.MISSING);
        String first = "BALSA APPLY k " + ID + " 0 10 0 2 INCR n 20 1 2 INCR n";
        apply(1_001, first, first, "BALSA APPLY k " + ID + " 10 20 1 2 INCR n 30 0 2 INCR n 31 1 0");
        assertThat(integer(log.keyspace().database(0), "n")).isEqualTo(2);
        assertThat(integer(log.keyspace().database(1), "n")).isEqualTo(1);
        apply(1_002, "BALSA APPLY k " + ID + " 32 40 0 2 INCR n", "BALSA APPLY k other 31 40 0 2 INCR n");
        assertThat(integer(log.keyspace().database(0), "n")).isEqualTo(2);
        assertThat(log.state().source().streams().getFirst().offset()).isEqualTo(31);
        assertThat(log.state().source().streams().getFirst().database()).isEqualTo(1);
    }

    @Test
    void it_stops_before_a_command_that_it_cannot_take() {
        apply(1_000, "BALSA FOLLOW k BEGIN - " + ID);
        apply(
                1_001,
                "BALSA APPLY k " + ID + " 0 10 0 3 SET n x 20 0 2 INCR n 30 0 3 SET m 1",
                "BALSA APPLY k " + ID + " 10 20 0 2 MODULE.DO n",
                "BALSA APPLY k " + ID + " 10 20 7 3 SET a 1");
        assertThat(log.state().source().streams().getFirst().offset()).isEqualTo(10);
        assertThat(find(log.keyspace().database(0), "m")).isEqualTo(Keyspace.MISSING);
    }

    @Test
    void expired_keys_are_hidden_from_clients_but_not_from_the_source_also_after_a_restart() throws IOException {
        apply(1_000, "BALSA FOLLOW k BEGIN - " + ID);
        apply(1_001, "BALSA APPLY k " + ID + " 0 10 0 5 SET s 1 PXAT 2000 20 0 5 SET t 1 PXAT 500");
        apply(9_000);
        assertThat(find(log.keyspace().database(0), "s")).isEqualTo(Keyspace.MISSING);
        log.restart(directory);
        apply(9_001, "BALSA APPLY k " + ID + " 20 30 0 3 PEXPIREAT s 90000 40 0 2 INCR s");
        assertThat(integer(log.keyspace().database(0), "s")).isEqualTo(2);
        assertThat(log.keyspace().database(0).size()).isEqualTo(2);
        apply(9_002, "BALSA FOLLOW k END " + ID, "SET own 1");
        assertThat(log.keyspace().removeDue(10)).isEqualTo(1);
        assertThat(find(log.keyspace().database(0), "own")).isNotEqualTo(Keyspace.MISSING);
    }

    @Test
    void clients_cannot_write_meanwhile_and_no_other_copy_can_begin() {
        apply(
                1_000,
                "BALSA FOLLOW k BEGIN - " + ID,
                "SET a 1",
                "BALSA EXEC 0 0 3 SET a 1",
                "EVAL redis.call('SET','a',1) 0",
                "BALSA FOLLOW k BEGIN - other");
        assertThat(log.keyspace().database(0).size()).isZero();
        assertThat(log.state().source().streams().getFirst().id()).isEqualTo(ID);
        apply(1_001, "BALSA FOLLOW k MOVE " + ID + " 0 other 7", "BALSA FOLLOW k MOVE " + ID + " 0 other 7");
        assertThat(log.state().source().streams().getFirst().offset()).isEqualTo(7);
    }

    @Test
    void each_master_of_a_cluster_has_a_place_of_its_own_and_empties_its_slots_alone() throws IOException {
        apply(
                1_000,
                "BALSA FOLLOW k BEGIN - copy",
                "BALSA APPLY k copy 0 1 0 3 SET foo 1 2 0 3 SET bar 1 3 0 3 SET baz 1",
                "BALSA FOLLOW k MOVE copy 3 a@0-8191 500 b@8192-16383 70",
                "BALSA APPLY k a@0-8191 500 510 0 2 INCR bar",
                "BALSA APPLY k b@8192-16383 70 80 0 2 INCR foo");
        log.restart(directory);
        // foo is in slot 12182, bar in 5061, baz in 4813.
        apply(
                1_001,
                "BALSA APPLY k a@0-8191 500 510 0 2 INCR bar",
                "BALSA APPLY k b@8192-16383 80 90 0 3 BALSA-EMPTY FLUSHALL 8192-16383",
                "BALSA FOLLOW k MOVE a@0-8191 510 c@0-8191 510",
                "BALSA FOLLOW k MOVE a@0-8191 510 c@0-8191 510");
        assertThat(integer(log.keyspace().database(0), "bar")).isEqualTo(2);
        assertThat(find(log.keyspace().database(0), "foo")).isEqualTo(Keyspace.MISSING);
        assertThat(find(log.keyspace().database(0), "baz")).isNotEqualTo(Keyspace.MISSING);
        assertThat(new String(log.state().source().toBytes(), StandardCharsets.US_ASCII))
                .isEqualTo("c@0-8191 510 0 b@8192-16383 90 0");
        apply(1_002, "BALSA FOLLOW k END b@8192-16383");
        assertThat(log.state().source().isFollowed()).isFalse();
    }
}
