package dev.balsa.proxy.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.TestCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.SlotMap;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySlotsTest {
    @ParameterizedTest
    @CsvSource({
        "1, SET a b, a",
        "1, MSET a b c b, a c",
        "1, SORT a, a",
        "1, SORT a BY nosort GET # STORE b, a b",
        "3, SORT a STORE b, a b",
        "1, SORT a BY weight:*, a b c",
        "3, SORT a GET name:*, a b c",
        "3, FLUSHALL, a b c",
        "3, BALSA EXEC 0 0 3 SET a b 0 2 GET c, a c",
        "3, BALSA EXEC 0 0 4 SORT a BY weight:*, a b c",
        "1, BALSA EXEC 0 0 3 SET a b, a b c"
    })
    void a_request_has_the_slots_that_it_may_use(int groups, String request, String keys) {
        CommandIndex commands = new CommandIndex(TestCommands.specs());
        Args args = Args.of(request.split(" ", -1));
        KeySlots slots = new KeySlots();
        try (FakeCluster cluster = new FakeCluster(groups, null)) {
            Router router = new Router(Mode.PLAIN, cluster, () -> commands, cluster.settings);
            slots.record(router, Objects.requireNonNull(commands.find(args)), args, SlotMap.NONE);
        }

        assertThat(Stream.of("a", "b", "c").filter(key -> slots.contains(Slots.slot(Args.of(key), 0))))
                .containsExactly(keys.split(" ", -1));
        assertThat(slots.areKnown()).isEqualTo(!keys.equals("a b c"));
    }
}
