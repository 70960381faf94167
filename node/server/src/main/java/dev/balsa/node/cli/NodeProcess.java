package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.ConfigFile;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node that {@code balsa up} runs: started, started again when it dies, stopped. The child reads standard input and
 * stops when it ends, so it does not outlive this process. Thread-safe by its lock.
 */
final class NodeProcess {
    /** One that has served for so long starts again at once; one that ended sooner may do so again and again. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RESTART_MILLIS = 3_000;
    private static final int TAIL_BYTES = 8 * 1024;

    private final int number;
    private final Path directory;
    private final Supplier<List<String>> directives;
    private final UpBoard board;
    private final boolean restart;
    private @Nullable Process process;
    private boolean stopping;
    private int starts;
    private long startedNanos;

    /**
     * @param number from 1 on
     * @param directory where its configuration, its data and its log are
     * @param directives that win over its configuration, asked for at each start
     */
    NodeProcess(int number, Path directory, Supplier<List<String>> directives, UpBoard board, boolean restart) {
        this.number = number;
        this.directory = directory;
        this.board = board;
        this.restart = restart;
        this.directives = directives;
        List<String> ignored = EnvironmentDirectives.variables(System.getenv());
        if (number == 1 && !ignored.isEmpty()) {
            board.say("'up' takes no directives from the environment: what " + String.join(", ", ignored)
                    + " should say belongs into each " + directory.resolveSibling("node*").resolve(UpFiles.CONFIG));
        }
    }

    synchronized void start() throws IOException {
        if (stopping) {
            return;
        }
        File log = directory.resolve("log").toFile();
        List<String> arguments = new ArrayList<>(List.of("node", NodeCommand.WITH_PARENT, UpFiles.CONFIG));
        arguments.addAll(directives.get());
        ProcessBuilder builder = new ProcessBuilder(JvmFlags.command(arguments, number == 1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        // Whoever waits for this service waits for the frontend.
        builder.environment().remove("NOTIFY_SOCKET");
        Process started = builder.start();
        process = started;
        starts++;
        startedNanos = System.nanoTime();
        var _ = started.onExit().thenAccept(this::ended);
    }

    private void ended(Process ended) {
        if (isRemoved()) {
            board.say("node " + number + " was removed from the cluster; what is in " + directory
                    + " is not needed any more");
            board.down(number);
            return;
        }
        boolean settled;
        synchronized (this) {
            if (stopping || process == null || process.pid() != ended.pid()) {
                return;
            }
            settled = System.nanoTime() - startedNanos > SETTLED_NANOS;
        }
        long pauseMillis = settled ? 0 : RESTART_MILLIS;
        int status = ended.exitValue();
        String how = status > 128 ? "was killed by signal " + (status - 128) : "ended with status " + status;
        String reason = status > 128 ? "" : lastWords();
        String next = !restart ? "" : settled ? ", starts again" : ", starts again in " + RESTART_MILLIS / 1000 + " s";
        board.say("node " + number + " (pid " + ended.pid() + ") " + how + next + "; "
                + (reason.isEmpty() ? "" : "it said: " + reason + "; ") + "its log: " + directory.resolve("log"));
        board.down(number);
        if (restart) {
            Thread.ofVirtual().name("restart-" + number).start(() -> startAgain(pauseMillis));
        }
    }

    /** Whether the cluster has gone on without it. */
    boolean isRemoved() {
        try {
            ClusterMap map = StartMap.kept(directory);
            return map != null && map.node(NodeIdentity.loadOrCreate(directory, "")) == null;
        } catch (IOException | ConfigFile.ConfigException e) {
            // It says so itself when it starts.
            return false;
        }
    }

    private void startAgain(long pauseMillis) {
        try {
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
            start();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            board.say("node " + number + " cannot be started: " + e.getMessage());
        }
    }

    /** Why it ended, as far as its log tells: the sentence that a command fails with. Empty: nothing. */
    private String lastWords() {
        String mark = "balsa: ";
        try (SeekableByteChannel log = Files.newByteChannel(directory.resolve("log"))) {
            log.position(Math.max(0, log.size() - TAIL_BYTES));
            ByteBuffer tail = ByteBuffer.allocate(TAIL_BYTES);
            while (tail.hasRemaining() && log.read(tail) >= 0) {
                // Until the end.
            }
            String text = new String(tail.array(), 0, tail.position(), StandardCharsets.UTF_8);
            return text.lines().filter(line -> line.startsWith(mark)).reduce("", (before, line) -> line)
                    .replaceFirst(mark, "");
        } catch (IOException e) {
            return "";
        }
    }

    /** How often it was started. */
    synchronized int starts() {
        return starts;
    }

    /** What its processor has done so far, in this life. */
    synchronized Duration worked() {
        return process == null ? Duration.ZERO : process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    int number() {
        return number;
    }

    /** -1 = it does not run. */
    synchronized long pid() {
        return process != null && process.isAlive() ? process.pid() : -1;
    }

    /** Asks it to stop. */
    synchronized void stop() {
        stopping = true;
        if (process != null) {
            process.destroy();
        }
    }

    /** Waits until it has stopped; kills it when the time is up. */
    void awaitStop(long deadlineNanos) {
        Process running;
        synchronized (this) {
            running = process;
        }
        if (running == null) {
            return;
        }
        try {
            if (!running.waitFor(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                running.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            running.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
