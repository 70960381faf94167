package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.rdb.DumpPayload;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DumpLimitTest {
    /** A cross-group transaction dumps its keys with a limit, on every replica. */
    @ParameterizedTest
    @CsvSource({"SADD k,1", "HSET k,2", "ZADD k,2", "RPUSH k,1", "XADD k *,2", "BF.ADD k,1"})
    void a_large_value_beyond_the_limit_gives_no_payload(String command, int arguments) throws IOException {
        try (EngineServer server = new EngineServer(1)) {
            for (int i = 0; i < 1_000; i++) {
                server.call((command + (" " + i * 7_919 + ".5").repeat(arguments)).split(" ", -1));
            }
            Database database = server.keyspace().database(0);
            long ref = database.find(new byte[] {'k'}, 0, 1);
            for (int most : List.of(0, 20, 100, 500)) {
                assertThat(DumpPayload.dump(database, ref, most)).isNull();
            }
            assertThat(DumpPayload.dump(database, ref, 1 << 20)).isNotNull();
        }
    }
}
