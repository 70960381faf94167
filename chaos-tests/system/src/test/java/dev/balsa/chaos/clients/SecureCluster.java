package dev.balsa.chaos.clients;

import dev.balsa.chaos.cluster.JavaCommand;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.proxy.tls.TlsConfig.Identity;
import dev.balsa.testkit.UpPorts;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * The three nodes and the proxy that {@code balsa up --tls} starts, with the test's own certificates. Owned by the
 * test's thread.
 */
final class SecureCluster implements AutoCloseable {
    private static final int START_SECONDS_MAX = 90;
    private static final int TIMEOUT_MILLIS = 20_000;

    private final Path directory;
    private final CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(90));
    private final Process process;
    private final UpPorts ports = UpPorts.free();

    SecureCluster(Path directory) throws IOException {
        this.directory = directory;
        Path files = Files.createDirectories(tls());
        Files.writeString(files.resolve("ca.crt"), authority.certificate());
        renewCertificate();
        authority.issue(files, "client", List.of());
        CertificateAuthority strangers = new CertificateAuthority("test", Duration.ofDays(90));
        Files.writeString(files.resolve("strangers.crt"), strangers.certificate());
        strangers.issue(files, "stranger", List.of());
        process = balsa(
                "up",
                "--tls",
                "--groups",
                "3",
                "--port",
                String.valueOf(ports.frontend()),
                "--dir",
                directory.resolve("up").toString());
        try {
            Awaitility.await().atMost(START_SECONDS_MAX, TimeUnit.SECONDS).until(this::isReady);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Starts a Balsa process whose output goes to {@code log}. */
    private Process balsa(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.balsa(List.of()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(arguments[0]).toFile())
                .start();
    }

    private Path log(String subcommand) {
        return directory.resolve(subcommand + ".log");
    }

    private boolean isReady() throws IOException {
        if (!process.isAlive()) {
            throw new IOException(Files.readString(log("up")));
        }
        return Files.readString(log("up")).contains("ready 127.0.0.1");
    }

    private Path tls() {
        return directory.resolve("up/tls");
    }

    String file(String name) {
        return tls().resolve(name).toString();
    }

    /** Issues a new certificate and key for all nodes and the proxy. */
    void renewCertificate() throws IOException {
        authority.issue(tls(), "node", List.of("localhost", "127.0.0.1"));
    }

    // -- ports --------------------------------------------------------------------------------------------------

    UpPorts ports() {
        return ports;
    }

    /** Returns the ports on which the processes listen, according to the operating system. */
    Set<Integer> listening() throws IOException {
        Set<String> sockets = new TreeSet<>();
        for (ProcessHandle one : Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList()) {
            try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/" + one.pid() + "/fd"))) {
                for (Path descriptor : open) {
                    sockets.add(linked(descriptor));
                }
            }
        }
        Set<Integer> found = new TreeSet<>();
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            for (String line : Files.readAllLines(Path.of(table), StandardCharsets.ISO_8859_1)) {
                String[] fields = line.strip().split("\\s+", -1);
                if (fields.length > 9 && fields[3].equals("0A") && sockets.contains("socket:[" + fields[9] + "]")) {
                    found.add(Integer.parseInt(fields[1].substring(fields[1].indexOf(':') + 1), 16));
                }
            }
        }
        return found;
    }

    private static String linked(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }

    // -- clients ------------------------------------------------------------------------------------------------

    /** @param identity the certificate to present, such as {@code client}, or null for none */
    SSLContext context(@Nullable String identity) throws IOException {
        Identity shown =
                identity == null ? Identity.NONE : new Identity(file(identity + ".crt"), file(identity + ".key"), "");
        return Tls.forTools(
                new TlsConfig(shown, Identity.NONE, file("ca.crt"), "", ClientAuth.NONE, TlsConfig.PROTOCOLS, 0, 0),
                false);
    }

    Socket inTheClear(int to) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), to);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    SSLSocket connect(int to, @Nullable String identity) throws IOException {
        SSLSocket socket =
                (SSLSocket) context(identity).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), to);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Runs a CLI command and returns its exit status; {@link #output} returns its output. */
    int run(String... arguments) throws Exception {
        Process tool = balsa(arguments);
        if (!tool.waitFor(START_SECONDS_MAX, TimeUnit.SECONDS)) {
            tool.destroyForcibly();
        }
        return tool.waitFor();
    }

    String output(String subcommand) throws IOException {
        return Files.readString(log(subcommand));
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, START_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
