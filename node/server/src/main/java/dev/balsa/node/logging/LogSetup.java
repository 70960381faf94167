package dev.balsa.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import java.util.Map;
import org.slf4j.Logger;

/**
 * The default logging configuration: one line per event on standard output. The command line then applies {@code
 * loglevel} and {@code logfile}. Logback loads this class as a service; an XML configuration would add a tenth to the
 * startup time. A {@code logback-test.xml} or {@code -Dlogback.configurationFile} takes precedence.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_NORMAL_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** Time in UTC, level, thread, class, message. */
    static final String LINE = "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z', UTC} %-5level %-24.-24([%thread]) %-28logger{28} "
            // Messages quote users and peers, who must not be able to forge a line or control a terminal.
            + "%replace(%msg){'[\\p{Cc}\\u2028\\u2029]', '?'}%n"
            + "%replace(%replace(%ex){'[\\p{Cc}&&[^\\t\\n]]', '?'}){'(?m)^(?=.)', '\t'}%nopex";

    private static final Map<String, Level> LEVELS = Map.of(
            "com.alipay", Level.WARN,
            // A directory without a snapshot is normal.
            "com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage", Level.ERROR,
            // Logs an unreachable member six times a second; raft.jraft.rpc.RpcPeer logs it once.
            "com.alipay.sofa.jraft.core.ReplicatorGroupImpl", Level.OFF,
            "io.netty", Level.WARN);

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        if (System.getProperty("logback.configurationFile") != null
                || LogSetup.class.getClassLoader().getResource("logback-test.xml") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        loggers.getStatusManager().add(new NopStatusListener());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(loggers);
        encoder.setPattern(LINE);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(loggers);
        console.setName("console");
        console.setEncoder(encoder);
        console.start();
        loggers.addTurboFilter(new RoutineWarnings());
        loggers.addTurboFilter(new RepeatedWarnings(System::nanoTime));
        LEVELS.forEach((name, level) -> loggers.getLogger(name).setLevel(level));
        var root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(console);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
