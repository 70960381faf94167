package dev.balsa.chaos.clients;

import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.testkit.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One instance of an application, which runs as a process or as a thread until it is closed. It reports events as lines
 * of a word and a value. Three words report trouble: {@code disconnected} for a connection error that reached the
 * application, {@code logged} for one that its framework logged, and {@code error} for anything else. Thread-safe.
 */
final class Instance implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final String name;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private volatile Runnable stop = () -> {};
    private volatile boolean closed;
    private volatile int mark;

    Instance(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Starts a program, which finds the instance's name in the variable {@code INSTANCE}. */
    void start(List<String> command, Map<String, String> environment) throws IOException {
        // A dozen interpreters start at once, and must not starve the nodes.
        List<String> niced =
                Stream.concat(Stream.of("nice", "-n", "5"), command.stream()).toList();
        ProcessBuilder builder = new ProcessBuilder(niced).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("INSTANCE", name);
        Process process = builder.start();
        stop = () -> Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
        Thread.ofPlatform().daemon().name(name).start(() -> {
            process.inputReader().lines().forEach(lines::add);
            emit("error", "the program has exited");
        });
    }

    /** Runs the body of an instance in this JVM. It should end with {@link #repeat}. */
    void start(Runnable body) {
        Thread thread = Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                body.run();
            } catch (RuntimeException | AssertionError e) {
                emit("error", e + ", caused by " + e.getCause());
            }
        });
        // The client must shut down while its server still runs, or it would keep reconnecting during later tests.
        stop = () -> await().atMost(Until.TIMEOUT).until(() -> !thread.isAlive());
    }

    /** Runs a step with 0, 1, 2 and so on until the instance is closed. */
    void repeat(IntConsumer step) {
        for (int n = 0; !closed; n++) {
            step.accept(n);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    void emit(String word, Object value) {
        lines.add(word + " " + value);
    }

    /** Returns the values that were reported with a word, in order. */
    List<String> events(String word) {
        return values(word, 0);
    }

    /** Makes {@link #eventsSinceMark} ignore all events so far. */
    void mark() {
        mark = lines.size();
    }

    List<String> eventsSinceMark(String word) {
        return values(word, mark);
    }

    private List<String> values(String word, int from) {
        return lines.stream()
                .skip(from)
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.substring(word.length() + 1))
                .toList();
    }

    /** Returns the name and the latest output, for the message of a failed test. */
    @Override
    public String toString() {
        return lines.stream()
                .skip(Math.max(0, lines.size() - 15))
                .collect(Collectors.joining("\n  ", name + ":\n  ", "\n"));
    }

    @Override
    public void close() {
        closed = true;
        stop.run();
    }
}
