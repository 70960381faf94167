package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.apply.UserRights;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Corrections that change what a log entry does, and therefore take effect at cluster version 3. */
class ClusterVersionEffectsTest {
    private final EngineServer server = new EngineServer(1);

    @AfterEach
    void close() {
        server.close();
    }

    private String call(String line) throws IOException {
        return server.call(Transcript.split(line)).shown();
    }

    /** The rows are the commands after five entries were added, and the counters at cluster versions 2 and 3. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            XGROUP CREATE s g 0 ENTRIESREAD 100                                           | 100 5     | 5 5
            XGROUP CREATE s g 0; XGROUP SETID s g 2 ENTRIESREAD 100                       | 100 -95   | 5 0
            XGROUP CREATE s g 0 ENTRIESREAD 100; XREADGROUP GROUP g c COUNT 2 STREAMS s > | 102 -97   | 2 3
            XGROUP CREATE s g 1 ENTRIESREAD 5; XREADGROUP GROUP g c COUNT 1 STREAMS s >   | 6 -1      | 6 (nil)
            XGROUP CREATE s g 1 ENTRIESREAD 1; XTRIM s MAXLEN 2; XREADGROUP GROUP g c COUNT 1 STREAMS s > | 2 3 | 4 1
            XGROUP CREATE s g 1 ENTRIESREAD 1; XDEL s 2; XREADGROUP GROUP g c COUNT 1 STREAMS s > | 2 3 | (nil) (nil)
            """)
    void entries_read_and_lag_follow_the_stream(String commands, String before, String after) throws IOException {
        for (ClusterVersion version : List.of(ClusterVersion.V2, ClusterVersion.V3)) {
            server.version(version);
            call("DEL s");
            for (int id = 1; id <= 5; id++) {
                call("XADD s " + id + " f v");
            }
            for (String command : commands.split("; ", -1)) {
                call(command);
            }
            Reply groups = server.call("XINFO", "GROUPS", "s");
            Map<String, Reply> group =
                    PeerCommands.fields(((Reply.Elements) groups).items().getFirst());
            assertThat(Stream.of("entries-read", "lag")
                            .map(group::get)
                            .map(Reply::shown)
                            .map(shown -> shown.replace("(integer) ", ""))
                            .collect(Collectors.joining(" ")))
                    .isEqualTo(version == ClusterVersion.V3 ? after : before);
        }
    }

    @Test
    void neither_a_script_nor_restore_creates_a_module_value_below_version_3() throws IOException {
        call("BF.ADD b item");
        String payload = ((Reply.Bulk) server.call("DUMP", "b")).bytes();
        server.call("SET", "pieces", payload);
        for (ClusterVersion version : List.of(ClusterVersion.V2, ClusterVersion.V3)) {
            server.version(version);
            assertThat(List.of(
                            server.call("EVAL", "return redis.call('JSON.SET', 'j', '$', '1')", "0"),
                            server.call("RESTORE", "copy", "0", payload),
                            server.call("RESTORE", "pieces", "0", "", "REPLACE", "INPLACE")))
                    .allMatch(reply -> reply instanceof Reply.Failure == (version == ClusterVersion.V2));
        }
        assertThat(Commands.TABLE.at(ClusterVersion.V2).specs().all())
                .allMatch(spec -> BuiltInModule.of(spec).isEmpty());
    }

    @Test
    void set_accepts_nx_after_a_comparison() throws IOException {
        server.version(ClusterVersion.V2);
        assertThat(call("SET k v IFNE a NX")).isEqualTo("(error) ERR syntax error");

        server.version(ClusterVersion.V3);
        assertThat(call("SET k v IFNE a NX")).isEqualTo("OK");
    }

    @Test
    void a_conditional_delex_needs_only_write_permission() {
        Scripting.Rights writer = new UserRights().of("writer", "%W~* +@all");
        Args conditional = Args.of("DELEX", "k", "IFEQ", "v");

        assertThat(writer.allows(conditional, 0, ClusterVersion.V3)).isTrue();
        assertThat(writer.denied(conditional, 0, ClusterVersion.V3)).isNull();
        assertThat(writer.allows(conditional, 0, ClusterVersion.V2)).isFalse();
        assertThat(writer.denied(conditional, 0, ClusterVersion.V2)).contains("No permissions to access a key");
        assertThat(writer.allows(Args.of("DELEX", "k"), 0, ClusterVersion.V2)).isTrue();
    }

    @Test
    void rules_for_databases_grant_a_script_nothing_before_version_4() {
        for (String rules : List.of("~* db=1 +@all", "~* &* +@all (resetdbs +get)")) {
            Scripting.Rights tenant = new UserRights().of("tenant", rules);

            assertThat(tenant.allows(Args.of("GET", "k"), 1, ClusterVersion.V4)).isTrue();
            assertThat(tenant.allows(Args.of("GET", "k"), 1, ClusterVersion.V3)).isFalse();
        }
    }

    @Test
    void a_power_of_one_is_one_from_version_4() throws IOException {
        for (ClusterVersion version : List.of(ClusterVersion.V3, ClusterVersion.V4)) {
            server.version(version);
            for (String power : List.of("1 ^ 1e999", "'1' ^ (0 / 0)", "(-i / i) ^ math.huge")) {
                String script = "local ones = 0 for i = 1, 100000 do if " + power
                        + " == 1 then ones = ones + 1 end end return ones";
                assertThat(server.call("EVAL", script, "0").shown())
                        .as(power)
                        .isEqualTo(version == ClusterVersion.V4 ? "(integer) 100000" : "(integer) 0");
            }
        }
    }
}
