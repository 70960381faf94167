package dev.balsa.node.cli;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * Makes SIGTERM and SIGINT exit with status 0 after a clean shutdown, like redis-server. The JVM's defaults are 143 and
 * 130, which a supervisor treats as failures. The shutdown hooks perform the shutdown; a hook that fails halts with
 * another status. The only state is whether a signal has arrived.
 */
final class StopSignals {
    private static final AtomicBoolean RECEIVED = new AtomicBoolean();

    private StopSignals() {}

    /**
     * Installs the handlers. A signal that was ignored when the process started remains ignored.
     *
     * @param survivesHangup whether SIGHUP, which log rotation sends to servers, is ignored
     */
    static void exitCleanly(boolean survivesHangup) {
        try {
            // Use reflection, because the compiler's warning about this class cannot be suppressed.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : List.of("TERM", "INT", "HUP")) {
                Object stop = Proxy.newProxyInstance(
                        StopSignals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                            if (!survivesHangup || !name.equals("HUP")) {
                                stop(name);
                            }
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), stop);
            }
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            LoggerFactory.getLogger(StopSignals.class)
                    .debug("cannot install signal handlers; using the JVM's exit status", e);
        }
    }

    private static void stop(String name) {
        if (RECEIVED.getAndSet(true) && name.equals("INT")) {
            // A second Ctrl-C exits immediately.
            Runtime.getRuntime().halt(1);
        }
        System.exit(0);
    }
}
