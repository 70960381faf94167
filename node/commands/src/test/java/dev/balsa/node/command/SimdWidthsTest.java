package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.search.Letters;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas must compute the same vector sets and searches with any SIMD width, and without SIMD. */
@Integration
class SimdWidthsTest {
    /** Prints a digest of the state. With an argument, the sets are restored from their payloads halfway. */
    public static void main(String[] arguments) throws IOException {
        Random random = new Random(1);
        try (EngineServer server = new EngineServer(1)) {
            server.call(("FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 53 DISTANCE_METRIC L2"
                            + " w VECTOR FLAT 6 TYPE INT8 DIM 1059 DISTANCE_METRIC COSINE")
                    .split(" ", -1));
            for (int i = 0; i < 120; i++) {
                List<String> values =
                        random.doubles(53, -1, 1).mapToObj(Double::toString).toList();
                for (String key : List.of("Q8", "NOQUANT")) {
                    server.call(Stream.of(
                                    List.of("VADD", key, "VALUES", "53"), values, List.of("e" + i % 90, key, "M", "4"))
                            .flatMap(List::stream)
                            .toList());
                    if (i == 60 && arguments.length > 0) {
                        server.call("RESTORE", key, "0", ((Reply.Bulk) server.call("DUMP", key)).bytes(), "REPLACE");
                    }
                }
                byte[] elements = new byte[1059];
                random.nextBytes(elements);
                List<String> vectors = List.of(Letters.of(elements).substring(0, 53), Letters.of(elements));
                server.call("HSET", "d" + i, "v", vectors.getFirst(), "w", vectors.getLast());
                server.call(
                        "APPEND",
                        "results",
                        server.call("VSIM", "NOQUANT", "ELE", "e0", "WITHSCORES")
                                        .shown()
                                + server.call(
                                                "FT.SEARCH",
                                                "i",
                                                "*=>[KNN 3 @" + "vw".charAt(i % 2) + " $p AS d]",
                                                "PARAMS",
                                                "2",
                                                "p",
                                                vectors.get(i % 2),
                                                "RETURN",
                                                "1",
                                                "d")
                                        .shown());
            }
            try (StateSnapshot snapshot = server.state().snapshot()) {
                System.out.println(server.call("VCARD", "Q8").shown() + " " + snapshot.digest());
            }
        }
    }

    @Test
    void all_widths_give_the_same_digest() throws Exception {
        String simd = "--add-modules=jdk.incubator.vector";
        List<Process> replicas = List.of(
                start("-XX:TieredStopAtLevel=1"), start(simd), start(simd + " -XX:MaxVectorSize=16", "restored"));
        Set<String> digests = new HashSet<>();
        for (Process replica : replicas) {
            digests.add(new String(replica.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            assertThat(replica.waitFor()).isZero();
        }
        assertThat(digests).singleElement().asString().startsWith("(integer) 90 ");
    }

    private static Process start(String options, String... arguments) throws IOException {
        return new ProcessBuilder(Stream.of(
                                List.of(System.getProperty("java.home") + "/bin/java"),
                                List.of(options.split(" ", -1)),
                                List.of(
                                        "-XX:+UseSerialGC",
                                        "--enable-native-access=ALL-UNNAMED",
                                        "-cp",
                                        System.getProperty("java.class.path"),
                                        SimdWidthsTest.class.getName()),
                                List.of(arguments))
                        .flatMap(List::stream)
                        .toList())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
