package dev.balsa.node.psync;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LocalServer;
import dev.balsa.testkit.Integration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the cuts in the replication stream with the times at which clients sent and completed their writes. */
@Integration
class ConsistentCutsTest {
    private static final int CLIENTS = 16;
    private static final int CUTS = 5;
    private static final int TIMEOUT_MILLIS = 20_000;
    /** Keeps the group busy, so that writes arrive while a cut is being taken. */
    private static final String SLOW_SET = "for i = 1, 100000 do end return redis.call('SET', KEYS[1], ARGV[1])";

    private record Write(String value, long sentMillis, long acknowledgedMillis) {}

    private record Cut(long millis, Set<String> values) {
        boolean misplaces(Write write) {
            return values.contains(write.value) ? write.sentMillis > millis : write.acknowledgedMillis < millis;
        }
    }

    @TempDir
    private Path directory;

    private volatile boolean done;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_cut_has_each_write_acknowledged_before_its_time_and_none_sent_after_it(int groups) throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "" + groups);
        try (Socket replica = connect(node.port());
                ExecutorService clients = Executors.newCachedThreadPool()) {
            BufferedReader stream = follow(replica);
            List<Future<List<Write>>> histories = new ArrayList<>();
            List<Cut> cuts;
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    String key = "key" + i;
                    histories.add(clients.submit(() -> write(node.port(), key)));
                }
                cuts = readCuts(stream);
            } finally {
                done = true;
            }
            assertThat(cuts.getLast().values).hasSizeGreaterThan(CLIENTS);
            for (Future<List<Write>> history : histories) {
                for (Cut cut : cuts) {
                    assertThat(history.get().stream().filter(cut::misplaces))
                            .as("cut at %d", cut.millis)
                            .isEmpty();
                }
            }
        } finally {
            node.stop();
        }
    }

    private static Socket connect(int port) throws IOException {
        LocalServer.connect(port).close();
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    /** Requests the stream of a backup, and returns it once its offset is fixed. */
    private static BufferedReader follow(Socket replica) throws IOException {
        replica.setSoTimeout(TIMEOUT_MILLIS);
        BufferedReader stream = new BufferedReader(new InputStreamReader(replica.getInputStream(), ISO_8859_1));
        replica.getOutputStream().write("REPLCONF balsa-keeps 1\r\n".getBytes(ISO_8859_1));
        assertThat(stream.readLine()).isEqualTo("+OK");
        replica.getOutputStream().write("PSYNC ? -1\r\n".getBytes(ISO_8859_1));
        assertThat(stream.lines().filter(line -> !line.isEmpty()).findFirst().orElseThrow())
                .startsWith("+CONTINUE");
        return stream;
    }

    private static List<Cut> readCuts(BufferedReader stream) throws IOException {
        List<Cut> cuts = new ArrayList<>();
        Set<String> values = new HashSet<>();
        while (cuts.size() < CUTS) {
            String line = stream.readLine();
            if (line.startsWith("value of ")) {
                values.add(line);
            } else if (line.startsWith(ReplicationBacklog.MOMENT)) {
                cuts.add(new Cut(Long.parseLong(line.split(":", -1)[1]), Set.copyOf(values)));
            }
        }
        return cuts;
    }

    private List<Write> write(int port, String key) throws IOException {
        List<Write> history = new ArrayList<>();
        try (RespClient client = new RespClient("127.0.0.1", port, TIMEOUT_MILLIS)) {
            while (!done) {
                String value = "value of " + key + " " + history.size();
                long sent = System.currentTimeMillis();
                client.ask("EVAL", SLOW_SET, "1", key, value);
                history.add(new Write(value, sent, System.currentTimeMillis()));
            }
        }
        return history;
    }
}
