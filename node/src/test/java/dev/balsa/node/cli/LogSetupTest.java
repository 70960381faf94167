package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

/** Text from users and peers stays text in the log. */
class LogSetupTest {
    @Test
    void neither_a_message_nor_an_exception_can_forge_a_line_or_control_a_terminal() {
        String text = "x\r\n2026-01-01T00:00:00.000Z ERROR [main] forged \033[31mline";
        LoggerContext context = new LoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(LogSetup.LINE);
        layout.start();
        String logged = layout.doLayout(new LoggingEvent("", context.getLogger("test"), Level.WARN, "peer {}",
                new IllegalStateException(text), new Object[] {text}));
        assertThat(logged).contains("peer x", "IllegalStateException").doesNotContain("\033", "\r");
        assertThat(logged.lines().skip(1)).isNotEmpty().allMatch(line -> line.startsWith("\t"));
    }
}
