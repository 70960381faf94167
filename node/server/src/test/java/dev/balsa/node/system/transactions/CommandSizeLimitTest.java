package dev.balsa.node.system.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A value can outgrow {@code command-max-bytes}. The keys with {b} are in the participant. */
@Integration
class CommandSizeLimitTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void the_limit_refuses_a_command_before_its_commit_and_never_its_release() throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "2", "--command-max-bytes", "1mb");
        node.connect().close();
        try (RawClient client = RawClient.connect(node.port())) {
            client.socket().setSoTimeout(30_000);
            assertThat(client.call("SETRANGE {a}large 2000000 x")).isEqualTo(":2000001");

            assertThat(client.call("RENAME {a}large {b}large")).isEqualTo("+OK");
            assertThat(client.call("STRLEN {b}large")).isEqualTo(":2000001");

            assertThat(client.call("RENAME {b}large {a}large")).contains("is larger than command-max-bytes");
            assertThat(client.call("EXISTS {a}large")).isEqualTo(":0");
            assertThat(client.call("STRLEN {b}large")).isEqualTo(":2000001");
        } finally {
            node.stop();
        }
    }
}
