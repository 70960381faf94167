package dev.balsa.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** LangChain.js, LangGraph and Redis OM through a proxy. The program is {@code src/test/npm/search.cjs}. */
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
                    Tool.Result result =
                            Tool.run("", List.of("node", NodePackages.program("search.cjs"), library, address));
                    assertThat(result.status())
                            .as("%s: %s", library, result.output())
                            .isZero();
                }
            }
        }
    }
}
