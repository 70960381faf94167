package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The migration of a value that is sent whole, and that changes faster than it is sent. */
@Integration
class HotValueMigrationTest {
    private static final int VALUE_BYTES = 700_000;
    private static final Pattern SENT = Pattern.compile("keys, (\\d+) bytes");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void the_value_is_sent_only_a_few_times_and_keeps_every_change() throws Exception {
        CompletableFuture<Long> sentBytes = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> reports = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                Matcher sent = SENT.matcher(event.getFormattedMessage());
                if (sent.find()) {
                    sentBytes.complete(Long.parseLong(sent.group(1)));
                }
            }
        };
        LocalNode node = LocalNode.start(
                directory,
                "--groups",
                "2",
                "--cluster-port",
                Integer.toString(Ports.free()),
                "--move-bytes-per-second-max",
                "5mb");
        Logger log = (Logger) LoggerFactory.getLogger("dev.balsa.node.reshard");
        try (RespConnection client = new RespConnection(node.port())) {
            String incompressible = new Random(1)
                    .ints(VALUE_BYTES, 'a', 'z')
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            assertThat(client.call("SET", "b", incompressible).shown()).isEqualTo("OK");
            reports.start();
            log.setLevel(Level.INFO);
            log.addAppender(reports);
            CompletableFuture<String> move = CompletableFuture.supplyAsync(
                    () -> Tool.at(node.port(), "cluster", "move", "0-4000", "--to", "1", "--wait", "60"));
            int changes = 0;
            while (!move.isDone()) {
                assertThat(client.call("SETRANGE", "b", Integer.toString(changes++), "-"))
                        .isEqualTo(new Reply.Whole(VALUE_BYTES));
            }

            assertThat(move.get()).contains("done");
            assertThat(client.call("GETRANGE", "b", "0", Integer.toString(changes - 1))
                            .shown())
                    .contains("-".repeat(changes));
            await().until(sentBytes::isDone);
            assertThat(sentBytes.get() / VALUE_BYTES).as("copies").isBetween(1L, 6L);
        } finally {
            log.detachAppender(reports);
            log.setLevel(null);
            node.stop();
        }
    }
}
