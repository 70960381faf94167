package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A local Balsa process that can be restarted with the same arguments. Owned by the test's thread. */
final class ChildProcess implements Machine {
    private static final int STOP_MAX_SECONDS = 20;
    private static final int TAIL_LINES = 30;
    /** The number of trailing log lines to search for an error, which is followed by its stack trace. */
    private static final int ERROR_LINES = 200;

    /** The running children, which a shutdown hook kills when this process exits. */
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "end-nodes"));
    }

    private final List<String> words;
    private final Path log;
    private final List<String> prefix;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private final List<Ended> ended = new ArrayList<>();
    private @Nullable Process process;
    private @Nullable Path launcher;
    /** The id of the process whose exit is expected. It is written before the signal is sent. */
    private volatile long reported;

    private volatile @Nullable Exit tolerated;

    private record Exit(long pid, int status) {}

    /**
     * @param words the arguments of {@code balsa}
     * @param log the file to which the output is appended
     * @param prefix a command prefix, for example to enter a network namespace; may be empty
     */
    ChildProcess(List<String> words, Path log, List<String> prefix) {
        this.words = List.copyOf(words);
        this.log = log;
        this.prefix = List.copyOf(prefix);
    }

    /** Adds JVM options, effective from the next start. */
    void jvmOptions(List<String> options) {
        jvmOptions.addAll(options);
    }

    /** Sets the launcher of another release; null selects this build. */
    void launcher(@Nullable Path other) {
        launcher = other;
    }

    /** Adds environment variables, effective from the next start. */
    void environment(Map<String, String> variables) {
        environment.putAll(variables);
    }

    @Override
    public void start() throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(launcher == null ? JavaCommand.balsa(jvmOptions) : List.of(launcher.toString()));
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        if (launcher != null) {
            // The first server of a build writes a class archive when it exits, which can outlast the stop timeout.
            builder.environment().merge("BALSA_JAVA_OPTS", " -XX:-AutoCreateSharedArchive", String::concat);
        }
        Process started = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
        process = started;
        RUNNING.add(started);
        var _ = started.onExit().thenAccept(this::note);
    }

    private void note(Process gone) {
        RUNNING.remove(gone);
        Ended end = new Ended(System.nanoTime(), gone.exitValue(), tail());
        synchronized (ended) {
            if (reported != gone.pid() && !new Exit(gone.pid(), gone.exitValue()).equals(tolerated)) {
                ended.add(end);
            }
        }
    }

    /** Returns all unexpected exits. */
    List<Ended> ended() {
        synchronized (ended) {
            return List.copyOf(ended);
        }
    }

    /** Marks the earlier exits, and that of the current process, as expected. */
    void mayHaveEnded() {
        synchronized (ended) {
            reported = pid();
            ended.clear();
        }
    }

    /** Marks an exit of the current process as expected if it has this status. */
    void mayExitWith(int status) {
        tolerated = new Exit(pid(), status);
    }

    @Override
    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns the process id, which is valid only while the process runs. */
    long pid() {
        return running().pid();
    }

    @Override
    public void kill() {
        Process running = running();
        reported = running.pid();
        running.destroyForcibly().onExit().join();
        Clocks.forget(running.pid());
    }

    @Override
    public void stop() {
        Process running = running();
        reported = running.pid();
        running.destroy();
        running.onExit()
                .completeOnTimeout(running, STOP_MAX_SECONDS, TimeUnit.SECONDS)
                .join();
        Clocks.forget(running.pid());
        if (running.isAlive()) {
            running.destroyForcibly();
            throw new IllegalStateException(
                    words + " did not stop within " + STOP_MAX_SECONDS + " s of SIGTERM; see " + log);
        }
    }

    @Override
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    @Override
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(running().pid()))
                .start()
                .waitFor();
    }

    /** Returns the end of the log, or the lines from the last error if there is a recent one. */
    String tail() {
        try {
            List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
            int from = Math.max(0, lines.size() - TAIL_LINES);
            for (int i = lines.size() - 1; i >= Math.max(0, lines.size() - ERROR_LINES); i--) {
                if (lines.get(i).contains(" ERROR ")) {
                    from = Math.min(from, i);
                    break;
                }
            }
            return String.join("\n", lines.subList(from, Math.min(lines.size(), from + TAIL_LINES)));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    private Process running() {
        Process running = process;
        if (running == null) {
            throw new IllegalStateException(words + " was not started");
        }
        return running;
    }
}
