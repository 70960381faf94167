package dev.balsa.node.migrate;

import static dev.balsa.node.migrate.MigrationTarget.word;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.migrate.CrossGroupRewrite.Change;
import dev.balsa.node.migrate.CrossGroupRewrite.Value;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CrossGroupRewriteTest {
    private static Args command(String line) {
        return Args.of(Stream.of(line.split(" ", -1)).map(MigrationTarget::word).toArray(byte[][]::new));
    }

    @Test
    void a_copy_to_another_database_does_not_depend_on_the_key_of_that_name_in_its_own() {
        try (CrossGroupRewrite rewrite = new CrossGroupRewrite()) {
            List<Value> missing = List.of(new Value(word("a"), new byte[0][]));
            byte[][] restore = rewrite.run(0, command("SET a same"), missing, false)
                    .getFirst()
                    .command();
            byte[][] same = {restore[3], restore[2]};

            List<Change> changes = rewrite.run(
                    0,
                    command("COPY a b DB 4"),
                    List.of(new Value(word("a"), same), new Value(word("b"), same)),
                    false);

            assertThat(changes).singleElement().satisfies(change -> {
                assertThat(change.database()).isEqualTo(4);
                assertThat(change.key()).isEqualTo(word("b"));
                assertThat(change.command()[3]).isEqualTo(same[0]);
            });
        }
    }
}
