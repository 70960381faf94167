package dev.balsa.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The content and format of the log output. */
class LogSetupTest {
    @Test
    void neither_a_message_nor_an_exception_can_forge_a_line_or_control_a_terminal() {
        String text = "x\r\n2026-01-01T00:00:00.000Z ERROR [main] forged \033[31mline";
        LoggerContext context = new LoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(LogSetup.LINE);
        layout.start();
        String logged = layout.doLayout(new LoggingEvent(
                "", context.getLogger("test"), Level.WARN, "peer {}", new IllegalStateException(text), new Object[] {
                    text
                }));
        assertThat(logged).contains("peer x", "IllegalStateException").doesNotContain("\033", "\r");
        assertThat(logged.lines().skip(1)).isNotEmpty().allMatch(line -> line.startsWith("\t"));
    }

    @Test
    void a_warning_of_jraft_is_logged_once_for_each_replica_and_window() {
        AtomicLong nanos = new AtomicLong();
        LoggerContext context = new LoggerContext();
        context.addTurboFilter(new RepeatedWarnings(nanos::get));
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
        logger.addAppender(log);
        for (int i = 0; i < 100; i++) {
            logger.warn("Node {} is not in active state, currTerm={}.", "g" + i % 2, i);
            nanos.addAndGet(RepeatedWarnings.WINDOW_NANOS / 50);
        }
        assertThat(log.list).extracting(event -> event.getArgumentArray()[1]).containsExactly(0, 1, 50, 51);
    }

    @Test
    void the_catch_up_of_a_replica_is_no_warning_but_a_failure_is() {
        LoggerContext context = new LoggerContext();
        context.addTurboFilter(new RoutineWarnings());
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = context.getLogger("com.alipay.sofa.jraft.core.Replicator");
        logger.addAppender(log);
        String failedCall = "Fail to issue RPC to {}, consecutiveErrorTimes={}, error={}, groupId={}";

        logger.warn("Received entries of which the lastLog={} is not greater than appliedIndex={}", 1, 2);
        logger.warn(failedCall, "db4", 1, "Status[ENOENT<1012>: Peer id not found]", "g0");
        logger.warn(failedCall, "db4", 1, "Status[EIO<1014>: disk full]", "g0");

        assertThat(log.list).singleElement().asString().contains("disk full");
    }

    @Test
    void a_renamed_log_file_is_replaced(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("log");
        LoggerContext context = new LoggerContext();
        LogFileAppender appender = new LogFileAppender(file, new EchoEncoder<>());
        appender.start();
        Logger logger = context.getLogger("test");
        logger.addAppender(appender);
        logger.info("one");
        logger.info("two");
        Path rotated = Files.move(file, directory.resolve("log.1"));
        logger.info("three");
        assertThat(rotated).hasContent("[INFO] one\n[INFO] two");
        assertThat(file).hasContent("[INFO] three");
    }
}
