package dev.balsa.chaos.simulation.trial;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.balsa.chaos.simulation.runtime.Fiber;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The log of all simulated processes. A runtime exception in it fails the run, and so does an error of Balsa that no
 * fault explains. JRaft logs errors for ordinary events, such as an unreachable member.
 */
public final class SimulatedLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** The errors that follow from an injected fault, or their causes. */
    private static final Pattern EXPECTED =
            Pattern.compile("group \\w+ refuses writes: disk full.*|a script is waiting for the leader: try again"
                    + "|cannot write to the disk tier: Input/output error");

    /** What JRaft throws at a request that arrives while the replica closes. */
    private static final String CLOSING = "Client service is uninitialized.";

    private final Scheduler scheduler;
    private final @Nullable Consumer<String> out;
    private final List<Machine> withFaultyDisk = new ArrayList<>();

    private SimulatedLog(Scheduler scheduler, @Nullable Consumer<String> out) {
        this.scheduler = scheduler;
        this.out = out;
    }

    /** @param out receives every line; null for none */
    static SimulatedLog install(Scheduler scheduler, @Nullable Consumer<String> out) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        SimulatedLog log = new SimulatedLog(scheduler, out);
        log.start();
        // A filter for repeated warnings would let earlier runs, and the real time, hide an error.
        context.resetTurboFilterList();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(log);
        root.setLevel(Level.WARN);
        context.getLogger("dev.balsa").setLevel(out == null ? Level.WARN : Level.DEBUG);
        return log;
    }

    /** Tolerates the errors of a machine whose disk fails or has damaged files. Returns the action that ends this. */
    public Runnable expectErrors(Machine machine) {
        withFaultyDisk.add(machine);
        return () -> withFaultyDisk.remove(machine);
    }

    /** Returns whether the machine of the running process has a faulty disk. */
    public boolean expectsErrors() {
        return withFaultyDisk.contains(SimulatedProcess.current().machine());
    }

    public boolean isShown() {
        return out != null;
    }

    /** Adds a line in the name of the running process. */
    public void trace(String text) {
        if (out != null) {
            out.accept(String.format(Locale.ROOT, "%10.6f %-9s %s", (double) scheduler.nanos() / 1e9, speaker(), text));
        }
    }

    private static String speaker() {
        return Fiber.isCaller() ? SimulatedProcess.current().name() : "";
    }

    @Override
    protected void append(ILoggingEvent event) {
        Throwable cause = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
        if (out != null) {
            trace(event.getLevel() + " " + event.getFormattedMessage() + (cause == null ? "" : ": " + cause));
        }
        boolean isIo = cause instanceof CompletionException && cause.getCause() instanceof IOException;
        boolean isBug = cause instanceof RuntimeException && !isIo && !CLOSING.equals(cause.getMessage());
        boolean isOwnError = event.getLevel().equals(Level.ERROR)
                && event.getLoggerName().startsWith("dev.balsa")
                && !EXPECTED.matcher(event.getFormattedMessage()).matches()
                && (cause == null
                        || !EXPECTED.matcher(String.valueOf(cause.getMessage())).matches());
        if ((isOwnError || isBug && event.getLevel().isGreaterOrEqual(Level.WARN))
                && Fiber.isCaller()
                && !expectsErrors()) {
            String message = speaker() + " has logged an error: " + event.getFormattedMessage();
            scheduler.fail(cause == null ? new Violation(message) : new AssertionError(message, cause));
        }
    }
}
