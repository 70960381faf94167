package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes that address each other only by name, and are restarted under load at different addresses. */
@Integration
final class NamedNodesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final List<String> NAMES = List.of("balsa-0", "balsa-1", "balsa-2");

    @TempDir
    Path directory = Path.of("");

    private final int port = Ports.free();
    /** A random loopback subnet, to avoid collisions with other test runs. */
    private final String network = "127." + ThreadLocalRandom.current().nextInt(1, 255) + "."
            + ThreadLocalRandom.current().nextInt(1, 255) + ".";

    private final int[] hosts = {1, 2, 3};
    private final Process[] nodes = new Process[NAMES.size()];

    @AfterEach
    void stop() {
        for (Process node : nodes) {
            if (node != null) {
                node.destroyForcibly().onExit().join();
            }
        }
    }

    private String address(int node) {
        return network + hosts[node];
    }

    /** The hosts file that the processes use as their name service. */
    private Path names() {
        return directory.resolve("hosts");
    }

    private void writeNames() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < NAMES.size(); i++) {
            lines.add(address(i) + " " + NAMES.get(i) + ".balsa");
        }
        Path next = directory.resolve("hosts.next");
        Files.write(next, lines);
        Files.move(next, names(), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private ProcessBuilder balsa(Path log, String... arguments) {
        return LocalProcess.balsa(log, List.of("-Djdk.net.hosts.file=" + names()), List.of(arguments));
    }

    private void start(int node) throws IOException {
        Path file = directory.resolve("balsa.conf");
        Files.writeString(
                file,
                "cluster-members balsa-0.balsa,balsa-1.balsa,balsa-2.balsa\nport " + port
                        // A slow node must not be considered dead.
                        + "\nelection-timeout-millis 3000\n");
        nodes[node] = balsa(
                        directory.resolve("log" + node),
                        "node",
                        file.toString(),
                        "--node-name",
                        NAMES.get(node),
                        "--bind",
                        address(node),
                        "--raft-bind",
                        address(node),
                        "--dir",
                        directory.resolve(NAMES.get(node)).toString())
                .start();
    }

    /** Returns the output of {@code balsa cluster may-stop}, an alias of {@code ok-to-stop}. */
    private String mayStop(int node, String... more) throws IOException {
        Path log = Files.createTempFile(directory, "may-stop", "");
        List<String> words =
                new ArrayList<>(List.of("cluster", "may-stop", NAMES.get(node), "--addr", address(2) + ":" + port));
        words.addAll(List.of(more));
        Process asked = balsa(log, words.toArray(String[]::new)).start();
        int status = asked.onExit().join().exitValue();
        String output = Files.readString(log).strip();
        assertThat(status).as(output).isEqualTo(output.equals("yes") ? 0 : 1);
        return output;
    }

    private void awaitYes(int node) throws IOException {
        assertThat(mayStop(node, "--wait", "" + TIMEOUT.toSeconds())).isEqualTo("yes");
    }

    /** Repeats the request for this node, which renews its one-minute lease, and then makes it for the others. */
    private void assertOnlyOneMayStop(int node) {
        AtomicBoolean both = new AtomicBoolean();
        // Retry while a node is slow enough to be considered dead, because no node may stop then.
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            long asked = System.nanoTime();
            assertThat(mayStop(node)).isEqualTo("yes");
            String other = mayStop(1 - node);
            if (System.nanoTime() - asked < TimeUnit.SECONDS.toNanos(59)) {
                both.set(both.get() || other.equals("yes"));
                assertThat(other).startsWith("no: " + NAMES.get(node) + ".balsa was granted the restart lease ");
            }
        });
        assertThat(both).isFalse();
    }

    private RespClient connect(int node) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            RespClient client = new RespClient(address(node), port, TIMEOUT_MILLIS);
                            client.ask("DBSIZE");
                            return client;
                        },
                        client -> true);
    }

    @Nightly
    @Test
    void they_go_round_under_load_and_a_client_of_one_that_lives_sees_nothing_of_it() throws Exception {
        writeNames();
        for (int i = 0; i < nodes.length; i++) {
            start(i);
        }
        AtomicBoolean end = new AtomicBoolean();
        AtomicReference<String> error = new AtomicReference<>("");
        try (RespClient client = connect(2);
                RespClient other = connect(2)) {
            Thread load = Thread.ofPlatform().start(() -> {
                for (long expected = 1; !end.get() && error.get().isEmpty(); expected++) {
                    try {
                        String reply = client.ask("INCR", "counter").toString();
                        error.set(reply.equals("(integer) " + expected) ? "" : reply + " and not " + expected);
                    } catch (IOException | UserError e) {
                        error.set(e.toString());
                    }
                }
            });
            for (int i = 0; i < 2; i++) {
                awaitYes(i);
                assertOnlyOneMayStop(i);
                nodes[i].destroy();
                assertThat(nodes[i].waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(nodes[i].exitValue()).isZero();
                hosts[i] += 10;
                writeNames();
                start(i);
                connect(i).close();
            }
            end.set(true);
            load.join();
            assertThat(error.get()).isEmpty();
            assertThat(other.ask("GET", "counter").toString()).isNotEqualTo("\"0\"");
        }
    }
}
