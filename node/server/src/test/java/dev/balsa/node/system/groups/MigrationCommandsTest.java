package dev.balsa.node.system.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Slot migration with the commands of Redis 8.4 and Valkey 9. One node leads two groups, so the smaller group receives
 * the slots.
 */
@Integration
class MigrationCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private LocalNode node;
    private RawClient client;
    private String self;

    @BeforeEach
    void start() throws IOException {
        int clusterPort = Ports.free();
        node = LocalNode.start(directory, "--groups", "2", "--cluster-port", "" + clusterPort);
        client = RawClient.connect(clusterPort);
        client.socket().setSoTimeout(60_000);
        // The keys are in slots 15495 and 3300.
        await().atMost(TIMEOUT)
                .until(() -> client.call("SET a 1").equals("+OK")
                        && client.call("SET b 2").equals("+OK"));
        self = client.call("CLUSTER MYID").substring("$40 ".length());
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.stop();
    }

    @Test
    void slots_go_there_in_the_words_of_redis_and_back_in_those_of_valkey() throws IOException {
        String id =
                client.call("CLUSTER MIGRATION IMPORT 15000 15499 15500 16383").substring("$40 ".length());
        await().atMost(TIMEOUT)
                .until(() -> client.call("CLUSTER MIGRATION STATUS ID " + id).contains("completed"));
        assertThat(client.call("CLUSTER SLOTS")).contains(":8192 :14999", ":15000 :16383");
        assertThat(client.call("BALSA GROUP 0 DBSIZE")).isEqualTo(":2");
        assertThat(client.call("CLUSTER MIGRATION STATUS"))
                .startsWith("*1 *20 $2 id $40 " + id)
                .contains("slots $11 15000-16383", "dest $40 " + self, "operation $6 import");

        assertThat(client.call("CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE " + self))
                .isEqualTo("+OK");
        await().atMost(TIMEOUT)
                .until(() -> !client.call("CLUSTER GETSLOTMIGRATIONS").contains("replicating"));
        assertThat(client.call("CLUSTER GETSLOTMIGRATIONS"))
                .matches("\\*2 .*3300-3300.*success.*15000-16383.*success.*");
        assertThat(client.call("BALSA GROUP 1 DBSIZE")).isEqualTo(":1");
        assertThat(client.call("GET a") + client.call("GET b")).isEqualTo("$1 1$1 2");
    }

    @Test
    void a_task_is_cancelled_and_the_others_go_on() throws IOException {
        // The target accepts no data while its memory is full.
        assertThat(client.call("CONFIG SET maxmemory 1")).isEqualTo("+OK");
        String one = client.call("CLUSTER MIGRATION IMPORT 15000 16383").substring("$40 ".length());
        String other = client.call("CLUSTER MIGRATION IMPORT 9000 9999").substring("$40 ".length());
        assertThat(client.call("CLUSTER MIGRATION IMPORT 8500 9000")).contains("already being migrated");
        assertThat(client.call("CLUSTER MIGRATION CANCEL ID " + one)).isEqualTo(":1");
        assertThat(client.call("CLUSTER MIGRATION CANCEL ID " + one)).isEqualTo(":0");
        assertThat(client.call("BALSA GROUP 1 BALSA SLOTS SHOW")).endsWith("$1 0 $9 9000-9999");
        assertThat(client.call("CLUSTER MIGRATION STATUS ID " + one)).contains("canceled");
        assertThat(client.call("CLUSTER MIGRATION STATUS ID " + other)).contains("running");
        // The command that `balsa cluster cancel` sends.
        assertThat(client.call("BALSA GROUP 1 BALSA SLOTS CANCEL")).doesNotStartWith("-");
        assertThat(client.call("CLUSTER MIGRATION STATUS ID " + other)).contains("canceled");
        assertThat(client.call("CLUSTER CANCELSLOTMIGRATIONS")).isEqualTo("-ERR No migrations ongoing");
    }

    @Test
    void a_refused_command_requests_no_migration() throws IOException {
        assertThat(client.call("CLUSTER MIGRATION IMPORT 0 100")).contains("already the owner");
        assertThat(client.call("CLUSTER MIGRATION IMPORT 9000 16384")).isEqualTo("-ERR Invalid or out of range slot");
        assertThat(client.call("CLUSTER MIGRATION IMPORT 9001 9000")).contains("greater than end slot number");
        assertThat(client.call("CLUSTER MIGRATION IMPORT 9000")).isEqualTo("-ERR syntax error");
        assertThat(client.call("CLUSTER MIGRATION CANCEL")).isEqualTo("-ERR syntax error");
        String good = "CLUSTER MIGRATESLOTS SLOTSRANGE 9000 9999 NODE " + self;
        assertThat(client.call(good + " SLOTSRANGE 1 2 NODE nobody")).isEqualTo("-ERR Unknown node nobody");
        assertThat(client.call(good + " SLOTSRANGE 9999 9999 NODE " + self)).contains("already being migrated");
        assertThat(client.call(good + " SLOTSRANGE 1 2 NODE")).isEqualTo("-ERR syntax error");
        assertThat(client.call("CLUSTER GETSLOTMIGRATIONS")).isEqualTo("*0");
        assertThat(client.call("BALSA GROUP 1 BALSA SLOTS SHOW")).startsWith("*4 $1 0");
    }
}
