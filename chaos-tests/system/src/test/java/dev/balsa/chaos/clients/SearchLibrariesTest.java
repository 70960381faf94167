package dev.balsa.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** LangChain.js, LangGraph, Redis OM and RedisVL through a proxy. */
@Nightly
class SearchLibrariesTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void libraries_find_what_they_have_stored(int groups) throws Exception {
        NodePackages.install();
        try (TestCluster cluster = TestCluster.create(directory, 1, groups)) {
            cluster.startAll();
            Until.allServe(cluster);
            try (LocalProxy proxy = new LocalProxy(cluster.node(1))) {
                String address = LocalProxy.HOST + ":" + proxy.port();
                for (String library : List.of("langchain", "checkpointer", "store", "om")) {
                    passes("node", NodePackages.program("search.cjs"), library, address);
                }
                passes(
                        Prerequisites.pinned("redisvl-0.16", "python").toString(),
                        "src/test/applications/vector_library.py",
                        address);
            }
        }
    }

    private static void passes(String... program) throws IOException, InterruptedException {
        Tool.Result result = Tool.run("", List.of(program));
        assertThat(result.status())
                .as("%s: %s", List.of(program), result.output())
                .isZero();
    }
}
