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
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supervises one node process of {@code balsa up}, and restarts it when it exits. The child stops at the end of its
 * standard input, so it does not outlive this process. Thread-safe (synchronized).
 */
final class NodeProcess {
    /** A node that ran this long is restarted immediately. An earlier exit may be a crash loop. */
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
     * @param number starts at 1
     * @param directory contains the node's configuration, data and log
     * @param directives supplies the overrides of the configuration at each start
     */
    NodeProcess(int number, Path directory, Supplier<List<String>> directives, UpBoard board, boolean restart) {
        this.number = number;
        this.directory = directory;
        this.board = board;
        this.restart = restart;
        this.directives = directives;
        List<String> ignored = EnvironmentDirectives.variables(System.getenv());
        if (number == 1 && !ignored.isEmpty()) {
            board.println("'up' ignores directives in the environment: set " + String.join(", ", ignored)
                    + " as directives in each "
                    + directory.resolveSibling("node*").resolve(UpFiles.CONFIG));
        }
    }

    synchronized void start() throws IOException {
        if (stopping) {
            return;
        }
        File log = directory.resolve("log").toFile();
        List<String> arguments = List.of("node", NodeCommand.WITH_PARENT, UpFiles.CONFIG);
        ProcessBuilder builder = new ProcessBuilder(JvmFlags.command(arguments, number == 1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        HiddenArguments.append(directives.get(), builder);
        // Only the parent notifies the service manager.
        builder.environment().remove("NOTIFY_SOCKET");
        Process started = builder.start();
        process = started;
        starts++;
        startedNanos = System.nanoTime();
        var _ = started.onExit().thenAccept(this::ended);
    }

    private void ended(Process ended) {
        if (isRemoved()) {
            board.println(board.name(number) + " was removed from the cluster; its directory " + directory
                    + " is no longer needed");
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
        String how = status > 128 ? "was killed by signal " + (status - 128) : "exited with status " + status;
        String reason = status > 128 ? "" : lastWords();
        String next = !restart ? "" : settled ? ", restarting" : ", restarting in " + RESTART_MILLIS / 1000 + " s";
        board.println(board.name(number) + " (pid " + ended.pid() + ") " + how + next + "; "
                + (reason.isEmpty() ? "" : "error: " + reason + "; ") + "log: " + directory.resolve("log"));
        board.down(number);
        if (restart) {
            Thread.ofVirtual().name("restart-" + number).start(() -> startAgain(pauseMillis));
        }
    }

    boolean isRemoved() {
        try {
            ClusterMap map = StartMap.kept(directory);
            return map != null && map.node(NodeIdentity.loadOrCreate(directory, "")) == null;
        } catch (IOException | ConfigFile.ConfigException e) {
            // The node reports this error itself when it starts.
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
            board.println(board.name(number) + " cannot be started: " + e.getMessage());
        }
    }

    /** Returns the last fatal error message in the node's log, or an empty string. */
    private String lastWords() {
        String mark = "balsa: ";
        try (SeekableByteChannel log = Files.newByteChannel(directory.resolve("log"))) {
            log.position(Math.max(0, log.size() - TAIL_BYTES));
            ByteBuffer tail = ByteBuffer.allocate(TAIL_BYTES);
            while (tail.hasRemaining() && log.read(tail) >= 0) {
                // Read to the end.
            }
            String text = new String(tail.array(), 0, tail.position(), StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> line.startsWith(mark))
                    .reduce("", (before, line) -> line)
                    .replaceFirst(mark, "");
        } catch (IOException e) {
            return "";
        }
    }

    synchronized int starts() {
        return starts;
    }

    /** Returns the CPU time of the current process. */
    synchronized Duration worked() {
        return process == null
                ? Duration.ZERO
                : process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Returns the number of files and directories that the node has. */
    long files() {
        return count(directory.toFile());
    }

    private static long count(File parent) {
        File[] children = parent.listFiles();
        return children == null
                ? 1
                : 1 + Arrays.stream(children).mapToLong(NodeProcess::count).sum();
    }

    int number() {
        return number;
    }

    /** Returns -1 if the node is not running. */
    synchronized long pid() {
        return process != null && process.isAlive() ? process.pid() : -1;
    }

    /** Requests a graceful stop. */
    synchronized void stop() {
        stopping = true;
        if (process != null) {
            process.destroy();
        }
    }

    /** Waits for the process to exit, and kills it at the deadline. */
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
