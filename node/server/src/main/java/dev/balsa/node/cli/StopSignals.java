package dev.balsa.node.cli;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * SIGTERM and SIGINT end this process with status 0 after a clean stop, as they end redis-server. The JVM by itself
 * says 143 and 130, which a supervisor takes for a failure. What stops is the shutdown hooks' work; a hook that cannot
 * halts with another status. Stateless but for the signals that came.
 */
final class StopSignals {
    private static final AtomicBoolean COME = new AtomicBoolean();

    private StopSignals() {}

    /** From now on. A signal that this process was started to ignore stays ignored. */
    static void endWell() {
        try {
            // By reflection, because the compiler warns of this class and cannot be told that there is no other way.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : List.of("TERM", "INT")) {
                Object stop = Proxy.newProxyInstance(StopSignals.class.getClassLoader(), new Class<?>[] {handler},
                        (proxy, method, arguments) -> {
                            come(name);
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), stop);
            }
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            LoggerFactory.getLogger(StopSignals.class).debug("signals end this process with the JVM's status", e);
        }
    }

    private static void come(String name) {
        if (COME.getAndSet(true) && name.equals("INT")) {
            // Who presses Ctrl-C again does not want to wait.
            Runtime.getRuntime().halt(1);
        }
        System.exit(0);
    }
}
