package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The arguments and key flags of all commands that both Balsa and Redis 8.8 serve. */
@Integration
class Redis8CommandTableTest {
    @Test
    void every_argument_of_redis_is_documented() throws IOException {
        Map<String, Set<String>> missing = new TreeMap<>();
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_8_8)) {
            List<CommandSpec> theirs = shared(redis);
            assertThat(theirs).hasSizeGreaterThan(300);
            for (CommandSpec their : theirs) {
                Set<String> absent =
                        new TreeSet<>(words(their.doc().arguments()).toList());
                words(ours(their).spec().doc().arguments()).forEach(absent::remove);
                if (!absent.isEmpty()) {
                    missing.put(their.name(), absent);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void key_flags_are_those_of_redis() throws IOException {
        Map<String, String> different = new TreeMap<>();
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_8_8);
                EngineServer balsa = new EngineServer(1)) {
            for (CommandSpec their : shared(redis)) {
                // A module that declares no flags gets those of a write for all its commands.
                if (BuiltInModule.of(ours(their).spec()).isEmpty()
                        && !flags(their).equals(flags(ours(their).spec()))) {
                    different.put(their.name(), flags(ours(their).spec()) + ", in Redis " + flags(their));
                }
            }
            for (String line : List.of(
                    "SET k v",
                    "SET k v GET",
                    "SET k v IFEQ a",
                    "SET k v IFDNE a GET",
                    "DELEX k",
                    "DELEX k IFNE a",
                    "DELEX k IFDEQ a",
                    "BITFIELD k GET u8 0",
                    "BITFIELD k INCRBY u8 0 1")) {
                List<String> request = Transcript.split("COMMAND GETKEYSANDFLAGS " + line);
                assertThat(balsa.call(request)).as(line).isEqualTo(redis.call(request));
            }
        }
        assertThat(different).isEmpty();
    }

    private static List<CommandSpec> shared(RedisConnection redis) throws IOException {
        return new PeerCommands(redis, 0, spec -> {
                    Command command = Commands.TABLE.find(Args.of(spec.name().split("[|]", -1)));
                    return command != null && command.refusal() == null;
                })
                .specs();
    }

    private static Command ours(CommandSpec their) {
        return Objects.requireNonNull(Commands.TABLE.find(Args.of(their.name().split("[|]", -1))));
    }

    /** Returns the tokens of the arguments and markers for keys and other arguments, whose names differ. */
    private static Stream<String> words(List<Argument> arguments) {
        return arguments.stream()
                .flatMap(argument -> Stream.concat(
                        words(argument.arguments()),
                        Stream.of(
                                argument.token().toUpperCase(Locale.ROOT),
                                argument.type() == Argument.Type.KEY ? "key" : "other")));
    }

    private static List<Set<String>> flags(CommandSpec spec) {
        return spec.keySpecs().stream()
                .map(keys -> Set.of(keys.flags().toUpperCase(Locale.ROOT).split(" ", -1)))
                .toList();
    }
}
