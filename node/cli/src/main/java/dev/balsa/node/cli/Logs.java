package dev.balsa.node.cli;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import dev.balsa.node.admin.LogLevels;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.logging.LogFileAppender;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/** Applies the directives {@code logfile} and {@code loglevel}. */
final class Logs {
    private Logs() {}

    static void configure(NodeConfig config) {
        LogLevels.set(config.logLevel());
        if (config.logFile().isEmpty()) {
            return;
        }
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ConsoleAppender<ILoggingEvent> console = (ConsoleAppender<ILoggingEvent>) root.getAppender("console");
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(((PatternLayoutEncoder) console.getEncoder()).getPattern());
        encoder.start();
        LogFileAppender file = new LogFileAppender(writable(config), encoder);
        file.setContext(context);
        file.setName("file");

        file.start();
        root.addAppender(file);
        root.detachAppender(console);
    }

    private static Path writable(NodeConfig config) {
        Path file = config.dir().resolve(config.logFile());
        try {
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
            return file;
        } catch (IOException e) {
            throw new UserError("cannot write the logfile " + file + ": " + IoErrors.reason(e));
        }
    }
}
