package dev.balsa.node.cli;

import dev.balsa.proto.error.UserError;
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
 * Checks whether a port is free, and identifies its owner where the operating system allows.
 *
 * <p>An outgoing connection may be using a server's port as its ephemeral port. The check waits for such a connection
 * to close, but fails immediately if another server is listening. Stateless.
 */
final class PortCheck {
    /** The state of a listening socket in /proc/net/tcp. */
    private static final String LISTENING = "0A";

    /** Ports below this one usually require root. */
    private static final int RESERVED = 1024;

    private static final long WAIT_MILLIS = 30_000;
    private static final long PERIOD_MILLIS = 200;

    /** The owner of a port. The name is {@code  by redis-server (pid 812)}, or empty if unknown. */
    private record Owner(boolean listens, String name) {}

    private PortCheck() {}

    /** Returns whether {@code port} can be bound on the loopback address. */
    static boolean isFree(int port) {
        return problem(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)) == null;
    }

    /**
     * Returns when {@code port} can be bound.
     *
     * @param what the purpose of the port; it appears in the error message, as does {@code remedy}
     * @throws UserError if the port is in use, or {@code host} is not a local address
     */
    static void requireFree(String host, int port, String what, String remedy) {
        requireFree(host, port, what, remedy, WAIT_MILLIS);
    }

    static void requireFree(String host, int port, String what, String remedy, long waitMillis) {
        InetSocketAddress address = new InetSocketAddress(address(host, what), port);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        boolean reported = false;
        String problem = problem(address);
        while (problem != null) {
            Owner owner = owner(port);
            if (owner == null) {
                // The owner may have released the port in the meantime.
                problem = problem(address);
            }
            if (problem == null) {
                return;
            }
            requireRight(host, address, what, problem, owner != null);
            if (owner == null || owner.listens || System.nanoTime() - deadline > 0) {
                throw new UserError("port " + port + " (" + what + ") is in use" + (owner == null ? "" : owner.name)
                        + ". " + remedy + ".");
            }
            if (!reported) {
                reported = true;
                System.err.println("balsa: port " + port + " (" + what + ") is in use" + owner.name
                        + " for an outgoing connection; waiting for it to close ...");
            }
            pause();
            problem = problem(address);
        }
    }

    /**
     * Throws for errors that waiting cannot resolve. The system's message is localized, so it is shown to the user but
     * the cause is also determined by other means.
     */
    private static void requireRight(
            String host, InetSocketAddress address, String what, String problem, boolean owned) {
        boolean here = problem(new InetSocketAddress(address.getAddress(), 0)) == null;
        boolean denied =
                problem.contains("denied") || !owned && address.getPort() < RESERVED && !problem.contains("in use");
        if (!here || denied) {
            throw new UserError("cannot listen on " + host + " port " + address.getPort() + " (" + what + "): "
                    + problem + (denied ? ": ports below " + RESERVED + " require root" : ""));
        }
    }

    private static InetAddress address(String host, String what) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new UserError("the host '" + host + "' (" + what + ") cannot be resolved");
        }
    }

    /** Returns the system's error message if the address cannot be bound, otherwise null. */
    private static @Nullable String problem(InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            // Like the servers, ignore lingering connections of a previous process.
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

    /** Returns null if no owner is visible. A listening socket takes precedence over connections. */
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
                // Without /proc the owner is unknown.
            }
        }
        return found;
    }

    private static String process(String socket) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                if (holds(process.resolve("fd"), socket)) {
                    String name = Files.readString(process.resolve("comm"), StandardCharsets.UTF_8)
                            .strip();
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
            // The process belongs to another user or has just exited.
        }
        return false;
    }
}
