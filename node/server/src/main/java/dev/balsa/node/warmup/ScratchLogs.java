package dev.balsa.node.warmup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.balsa.node.NodeMain;
import dev.balsa.proxy.task.BackgroundFailures;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the log messages of scratch nodes to the debug level. A message is theirs if it comes from a thread that
 * descends from the warm-up's thread or belongs to one of their groups, or if it names one of their addresses.
 * Thread-safe.
 */
final class ScratchLogs extends Filter<ILoggingEvent> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchLogs.class);
    /** The threads of process-wide pools also work for the real node, whichever thread has started them. */
    private static final Pattern SHARED =
            Pattern.compile("(JRaft-(?!.*Disruptor)|raft-g[0-9]+-|ForkJoinPool|globalEventExecutor).*");

    private final ThreadLocal<Boolean> descends = new InheritableThreadLocal<>() {
        @Override
        protected Boolean initialValue() {
            return false;
        }

        @Override
        protected Boolean childValue(Boolean ofParent) {
            return ofParent && !isShared();
        }
    };
    private final List<String> addresses = new CopyOnWriteArrayList<>();
    private final Queue<String> withheld = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /** Starts filtering. The calling thread is the warm-up's thread. */
    static ScratchLogs open() {
        ScratchLogs logs = new ScratchLogs();
        logs.descends.set(true);
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(Logger.ROOT_LOGGER_NAME)
                    .iteratorForAppenders()
                    .forEachRemaining(appender -> appender.addFilter(logs));
        }
        return logs;
    }

    /** Adds the address of a scratch node. */
    void claim(String address) {
        addresses.add(address);
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (closed
                || !event.getLevel().isGreaterOrEqual(Level.INFO)
                || !isScratch(event)
                || event.getLoggerName().equals(BackgroundFailures.class.getName())) {
            return FilterReply.NEUTRAL;
        }
        if (LOG.isDebugEnabled()) {
            // An appender ignores what is logged while it runs its filters.
            IThrowableProxy thrown = event.getThrowableProxy();
            withheld.add(event.getFormattedMessage()
                    + (thrown == null ? "" : ": " + thrown.getClassName() + ": " + thrown.getMessage()));
        }
        return FilterReply.DENY;
    }

    private boolean isScratch(ILoggingEvent event) {
        return descends.get() && !isShared()
                || Thread.currentThread().getName().startsWith("raft-" + NodeMain.GUEST_PREFIX)
                || addresses.stream().anyMatch(event.getFormattedMessage()::contains);
    }

    private static boolean isShared() {
        return SHARED.matcher(Thread.currentThread().getName()).matches();
    }

    /** Stops filtering. Logback cannot remove a single filter. */
    @Override
    public void close() {
        closed = true;
        withheld.forEach(message -> LOG.debug("scratch node: {}", message));
        withheld.clear();
    }
}
