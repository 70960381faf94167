package dev.balsa.node.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** Opens the log file for each event, as Redis does, so that renaming the file rotates the log. Thread-safe. */
public final class LogFileAppender extends AppenderBase<ILoggingEvent> {
    private final Path file;
    private final Encoder<ILoggingEvent> encoder;

    public LogFileAppender(Path file, Encoder<ILoggingEvent> encoder) {
        this.file = file;
        this.encoder = encoder;
    }

    @Override
    protected void append(ILoggingEvent event) {
        byte[] line = encoder.encode(event);
        // Unlike a channel, this stream also works on a thread that has been interrupted.
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(line);
        } catch (IOException _) {
            System.err.writeBytes(line);
        }
    }
}
