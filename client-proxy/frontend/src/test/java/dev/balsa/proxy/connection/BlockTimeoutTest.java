package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BlockTimeoutTest {
    private static String afterOneSecond(String line) {
        Args args = Args.of(line.split(" ", -1));
        CommandFlag access = args.text(0).matches("xread|wait") ? CommandFlag.READONLY : CommandFlag.WRITE;
        var spec = new CommandSpec(
                args.text(0), -2, access.bit(), 0, 0, 0, List.of(), List.of(), List.of(), CommandSpec.Doc.NONE);
        BlockTimeout timeout = BlockTimeout.of(spec, args);
        Args next = timeout == null ? args : timeout.shorten(args, 1_000);
        return IntStream.range(0, next.count()).mapToObj(next::text).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "blpop a 7 5, blpop a 7 4.000",
        "bzpopmin a 1.25, bzpopmin a 0.250",
        "brpop a 0.5, brpop a 0.001",
        "blmove a b LEFT RIGHT 1e1, blmove a b LEFT RIGHT 9.000",
        "blmpop 5 1 a LEFT COUNT 3, blmpop 4.000 1 a LEFT COUNT 3",
        "xread COUNT 2 block 1500 STREAMS BLOCK 0, xread COUNT 2 block 500 STREAMS BLOCK 0",
        "xreadgroup BLOCK 900 GROUP BLOCK 5 NOACK STREAMS s >, xreadgroup BLOCK 1 GROUP BLOCK 5 NOACK STREAMS s >"
    })
    void a_retry_has_the_rest_of_the_timeout(String sent, String retried) {
        assertThat(afterOneSecond(sent)).isEqualTo(retried);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "blpop a 0",
                "blpop a -1",
                "blpop a 5d",
                "blpop a 1e300",
                "xread BLOCK 0 STREAMS s 0",
                "xread BLOCK 1.5 STREAMS s 0",
                "wait 1 5000"
            })
    void an_endless_or_invalid_timeout_stays(String sent) {
        assertThat(afterOneSecond(sent)).isEqualTo(sent);
    }
}
