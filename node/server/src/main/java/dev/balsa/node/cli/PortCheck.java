package dev.balsa.node.cli;

import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Whether a port is free, and if not who has it, as far as this system says.
 *
 * <p>Systems give ports from a range of their own to connections that go out, and one of those may have the port that a
 * server wants. Such connections end, so they are waited for; a server is not. Stateless.
 */
final class PortCheck {
    /** In /proc/net/tcp, a socket that listens. */
    private static final String LISTENING = "0A";

    /** Ports below it are for root, as a rule. */
    private static final int RESERVED = 1024;

    private static final long WAIT_MILLIS = 30_000;
    private static final long PERIOD_MILLIS = 200;

    /** Who has a port: {@code  by redis-server (pid 812)}, or nothing if the system does not tell. */
    private record Owner(boolean listens, String name) {}

    private PortCheck() {}

    /** Whether {@code port} of this machine's loopback address can be listened on now. */
    static boolean isFree(int port) {
        return problem(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)) == null;
    }

    /**
     * Returns when {@code port} can be listened on.
     *
     * @param what it is wanted for; in the message, as is {@code wayOut}
     * @throws UserError if it is taken, or {@code host} is no address of this machine
     */
    static void requireFree(String host, int port, String what, String wayOut) {
        requireFree(host, port, what, wayOut, WAIT_MILLIS);
    }

    static void requireFree(String host, int port, String what, String wayOut, long waitMillis) {
        InetSocketAddress address = new InetSocketAddress(address(host, what), port);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        boolean told = false;
        String problem = problem(address);
        while (problem != null) {
            Owner owner = owner(port);
            if (owner == null) {
                // Whoever had it may have gone since.
                problem = problem(address);
            }
            if (problem == null) {
                return;
            }
            requireRight(host, address, what, problem, owner != null);
            if (owner == null || owner.listens || System.nanoTime() - deadline > 0) {
                throw new UserError("port " + port + " (" + what + ") is taken"
                        + (owner == null ? "" : owner.name) + ". " + wayOut + ".");
            }
            if (!told) {
                told = true;
                System.err.println("balsa: port " + port + " (" + what + ") is the end of a connection" + owner.name
                        + " that goes out; waiting for it to end ...");
            }
            pause();
            problem = problem(address);
        }
    }

    /**
     * Refuses what no waiting helps against. The system says why in its user's language, so that is told, and found out
     * in other ways.
     */
    private static void requireRight(String host, InetSocketAddress address, String what, String problem, boolean owned) {
        boolean here = problem(new InetSocketAddress(address.getAddress(), 0)) == null;
        boolean denied = problem.contains("denied")
                || !owned && address.getPort() < RESERVED && !problem.contains("in use");
        if (!here || denied) {
            throw new UserError("cannot listen on " + host + " port " + address.getPort() + " (" + what + "): " + problem
                    + (denied ? ": ports below " + RESERVED + " are for root" : ""));
        }
    }

    private static InetAddress address(String host, String what) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new UserError("the host '" + host + "' (" + what + ") is unknown to this machine");
        }
    }

    /** Why the system does not let anybody listen there, in its words; null: it does. */
    private static @Nullable String problem(InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            // As the servers do: a connection of a former life that is still dying is no obstacle.
            socket.setReuseAddress(true);
            socket.bind(address);
            return null;
        } catch (BindException e) {
            return String.valueOf(e.getMessage()).replaceFirst(" \\(Bind failed\\)", "");
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserError("interrupted while waiting for a port");
        }
    }

    /** Null: nobody that can be seen. One that listens comes before connections. */
    private static @Nullable Owner owner(int port) {
        String local = String.format(Locale.ROOT, ":%04X", port);
        Owner found = null;
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            try {
                for (String line : Files.readAllLines(Path.of(table), StandardCharsets.ISO_8859_1)) {
                    String[] fields = line.strip().split("\\s+", -1);
                    boolean here = fields.length > 9 && fields[1].endsWith(local);
                    if (here && (found == null || fields[3].equals(LISTENING))) {
                        found = new Owner(fields[3].equals(LISTENING), process("socket:[" + fields[9] + "]"));
                    }
                }
            } catch (IOException e) {
                // No /proc: no name.
            }
        }
        return found;
    }

    private static String process(String socket) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                if (holds(process.resolve("fd"), socket)) {
                    String name = Files.readString(process.resolve("comm"), StandardCharsets.UTF_8).strip();
                    return " by " + name + " (pid " + process.getFileName() + ")";
                }
            }
        }
        return "";
    }

    private static boolean holds(Path descriptors, String socket) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(descriptors)) {
            for (Path file : files) {
                if (Files.readSymbolicLink(file).toString().equals(socket)) {
                    return true;
                }
            }
        } catch (IOException | RuntimeException e) {
            // Another user's process, or one that has just ended.
        }
        return false;
    }
}
