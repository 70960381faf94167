package dev.balsa.chaos.cluster;

import dev.balsa.chaos.client.RespSocket;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A class data sharing (CDS) archive like the launcher's. It halves the work of starting a node, and the harness starts
 * hundreds. The archive is created by starting and stopping one server. The only state is the file, which is stored
 * next to the jar.
 */
final class ClassArchive {
    private static final int SECONDS_MAX = 60;

    /** Only jars, because the JVM does not archive classes from directories. */
    private final List<String> classPath;

    private final Path file;

    private ClassArchive(List<String> classPath, Path file) {
        this.classPath = classPath;
        this.file = file;
    }

    /** Creates a larger archive, with the classes of a cluster under load. That pays off before a long run. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        ClassArchive archive = Objects.requireNonNull(ofThisProcess(), "Balsa must run from jars");
        System.exit(archive.recording(JavaCommand.java(), archive.file, "train", "--seconds", "1")
                .inheritIO()
                .start()
                .waitFor());
    }

    /** Returns the archive for this process's class path, or null if Balsa does not run from jars. */
    static @Nullable ClassArchive ofThisProcess() {
        List<String> jars = new ArrayList<>();
        Path beside = null;
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                jars.add(entry);
                Path jar = Path.of(entry).toAbsolutePath();
                beside = jar.getFileName().toString().startsWith("balsa-node-") ? jar : beside;
            }
        }
        return beside == null ? null : new ClassArchive(jars, beside.resolveSibling("chaos.jsa"));
    }

    /** Returns the options and class path of a JVM that uses the archive. */
    List<String> options() {
        return List.of(
                "-XX:SharedArchiveFile=" + file,
                "-Xlog:cds=off",
                "-Xlog:cds+dynamic=off",
                "-Dbalsa.archive=" + file,
                "-cp",
                String.join(File.pathSeparator, classPath));
    }

    /** Creates the archive if it is missing or stale. Nodes also work without it. */
    void make(List<String> java) throws IOException {
        // The JVM ignores the archive of another build.
        if (Files.exists(file) && classPath.stream().allMatch(this::isOlder)) {
            return;
        }
        try (ReservedPorts ports = new ReservedPorts()) {
            recordServer(java, ports.reserve("127.0.0.1"));
        }
    }

    private void recordServer(List<String> java, int port) throws IOException {
        Path directory = Files.createTempDirectory("balsa-classes");
        Path made = directory.resolve("made.jsa");
        Process server = recording(
                        java,
                        made,
                        "server",
                        "--port",
                        Integer.toString(port),
                        "--dir",
                        directory.resolve("data").toString())
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            awaitServing(server, port);
            server.destroy();
            if (server.waitFor(SECONDS_MAX, TimeUnit.SECONDS) && Files.exists(made)) {
                Files.move(made, file, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            server.destroyForcibly();
        }
    }

    private ProcessBuilder recording(List<String> java, Path to, String... arguments) {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(
                "-XX:ArchiveClassesAtExit=" + to,
                "-Xlog:disable",
                "-cp",
                String.join(File.pathSeparator, classPath),
                JavaCommand.MAIN));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private boolean isOlder(String jar) {
        return Path.of(jar).toFile().lastModified() <= file.toFile().lastModified();
    }

    private static void awaitServing(Process server, int port) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (server.isAlive() && System.nanoTime() < until) {
            try (RespSocket socket = RespSocket.connect("127.0.0.1", port, 1_000)) {
                if (socket.call("SET", "greeting", "hello").equals("+OK")) {
                    return;
                }
            } catch (IOException notYet) {
                // The server takes a few seconds to start.
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
