package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.config.Durability;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LogCapture;
import dev.balsa.proxy.config.Settings;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A setting that can lose acknowledged writes is reported in the log and in the status. */
class DurabilityWarningTest {
    @Test
    void the_log_warns_at_startup_and_at_each_weakening_change() {
        try (LogCapture log = new LogCapture(Durability.class)) {
            NodeConfig config = NodeConfig.load(null, List.of("--appendfsync", "everysec"));
            Settings settings = config.settings();
            Durability.logWarnings(config, settings);
            for (String value : List.of("always", "no")) {
                assertThat(settings.set(List.of(new Settings.Change("appendfsync", value))))
                        .isNull();
            }
            assertThat(log.messages())
                    .map(message -> message.replaceFirst(":.*", ""))
                    .containsExactly("appendfsync is everysec", "appendfsync is no");
        }
    }

    @Test
    void the_warning_of_a_rocksdb_log_stays_until_the_restart() {
        NodeConfig config = NodeConfig.load(null, List.of("--appendfsync", "no", "--raft-log", "rocksdb"));
        assertThat(Durability.warning(config, "always")).endsWith("and restart");
    }

    @Test
    @Integration
    void the_status_warns_while_the_setting_is_in_force(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(directory, "--appendfsync", "everysec");
        try (RawClient client = RawClient.connect(node.port())) {
            assertThat(client.call("SET a b")).isEqualTo("+OK");
            assertThat(Tool.at(node.port(), "status"))
                    .contains("durability: 127.0.0.1: appendfsync is everysec", "can lose acknowledged writes");
            assertThat(client.call("CONFIG SET appendfsync always")).isEqualTo("+OK");
            assertThat(Tool.at(node.port(), "status")).contains("NODE").doesNotContain("durability");
        } finally {
            node.stop();
        }
    }
}
