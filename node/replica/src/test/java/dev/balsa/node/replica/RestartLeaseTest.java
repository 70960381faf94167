package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.metadata.RestartLease;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The lease that lets one node of the cluster stop at a time. */
final class RestartLeaseTest {
    private static final String ONE = "1".repeat(40);
    private static final String TWO = "2".repeat(40);

    @RegisterExtension
    final AppliedLog log = new AppliedLog(1);

    @TempDir
    Path directory = Path.of("");

    private void apply(long millis, String... words) {
        log.apply(millis, Args.of(words));
    }

    private RestartLease lease() {
        return log.state().cluster().stopLease();
    }

    @Test
    void one_node_has_it_for_a_minute_of_log_time_or_until_it_is_back() {
        apply(1_000, "BALSA", "LEASE", ONE, "60000");
        apply(2_000, "BALSA", "LEASE", TWO, "60000", "-1");
        RestartLease first = new RestartLease(ONE, 1_000, 61_000);
        assertThat(lease()).isEqualTo(first);
        apply(60_999, "BALSA", "LEASE", TWO, "0");
        assertThat(lease()).isEqualTo(first);
        apply(61_000, "BALSA", "LEASE", TWO, "60000");
        assertThat(lease().holder()).isEqualTo(TWO);
        // Two nodes have seen that the holder is back; only the first gets the lease.
        apply(62_000, "BALSA", "LEASE", ONE, "60000", "61000");
        apply(62_000, "BALSA", "LEASE", "3".repeat(40), "60000", "61000");
        assertThat(lease().holder()).isEqualTo(ONE);
        apply(63_000, "BALSA", "LEASE", ONE, "0");
        assertThat(lease()).isEqualTo(RestartLease.NONE);
    }

    @Test
    void a_replica_that_was_restored_knows_it() throws IOException {
        apply(1_000, "BALSA", "LEASE", ONE, "60000");
        RestartLease before = lease();
        log.restart(directory);
        assertThat(lease()).isEqualTo(before).isNotEqualTo(RestartLease.NONE);
    }

    @Test
    void a_malformed_request_gets_no_lease() {
        apply(1_000, "BALSA", "LEASE", "x y", "60000");
        apply(1_000, "BALSA", "LEASE", ONE, "soon");
        assertThat(lease()).isEqualTo(RestartLease.NONE);
    }
}
