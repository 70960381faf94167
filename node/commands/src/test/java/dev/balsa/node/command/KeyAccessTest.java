package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.acl.SortAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Noninterference for every command with keys: two engines differ only in keys that a user may not access. Whatever the
 * ACL lets through must get the same reply from both and leave those keys alone, however odd its arguments are.
 */
class KeyAccessTest {
    private static final CommandIndex INDEX =
            new CommandIndex(Commands.TABLE.all().stream().map(Command::spec).toList());
    /** Foreign keys start with #. */
    private static final String RIGHTS = "-@all (~[^#]* +@all) (~* +ping)";

    private static final User USER = User.ofRights("app", RIGHTS, INDEX);
    private static final Pattern KEY = Pattern.compile("(" + String.join("|", RandomRequests.TYPES) + ")[0-3]");
    private static final int ROUNDS = 40;

    private final EngineServer with = new EngineServer(1);
    private final EngineServer without = new EngineServer(1);
    private final Map<String, String> violations = new TreeMap<>();

    @AfterEach
    void close() {
        with.close();
        without.close();
    }

    @Test
    void no_request_reads_or_changes_a_foreign_key_and_none_is_refused_without_one() throws IOException {
        Random random = new Random(Seed.of(KeyAccessTest.class));
        List<RandomRequests> rows = Commands.TABLE.all().stream()
                .flatMap(row -> Stream.concat(Stream.of(row), row.subcommands().stream()))
                .filter(row -> !row.isServedElsewhere() && row.refusal() == null)
                .map(Command::spec)
                .filter(spec -> !spec.keySpecs().isEmpty() && !InternalCommand.isInternal(spec.name()))
                .map(spec -> new RandomRequests(random.nextLong(), List.of(spec), true))
                .toList();
        assertThat(rows).hasSizeGreaterThan(250);
        for (int round = 0; round < ROUNDS; round++) {
            for (RandomRequests row : rows) {
                List<String> words = row.next();
                if (round % 4 == 3) {
                    words.remove(1 + random.nextInt(words.size() - 1));
                }
                words.replaceAll(word -> KEY.matcher(word).matches() && random.nextInt(3) == 0 ? "#" + word : word);
                check(words, random.nextBoolean());
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void an_argument_that_is_spelled_like_an_option_hides_no_key() throws IOException {
        for (String line : List.of(
                "RPUSH list 1",
                "XGROUP CREATE stream STREAMS 0 MKSTREAM",
                "XADD stream 1 f v",
                "GEOADD geo 1 1 STORE",
                "SORT list BY STOREDIST STORE #list",
                "SORT list STORE #list BY STORE ALPHA",
                "XREADGROUP COUNT 1 GROUP STREAMS c STREAMS #stream 0",
                "PFMERGE #new",
                "GEORADIUSBYMEMBER geo STORE 1 km STORE STOREDIST STORE #geo")) {
            check(Transcript.split(line), false);
            check(Transcript.split(line), true);
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void scripts_of_cluster_version_3_keep_their_released_verdicts() throws IOException {
        with.version(ClusterVersion.V3);
        assertThat(with.call(inScript(List.of("PFMERGE", "#new"))).shown()).isEqualTo("OK");
        assertThat(with.call(inScript(List.of("SPUBLISH", "#c", "m"))).shown()).contains("access a key");
        assertThat(with.call(inScript(List.of("FT._LIST"))).shown()).contains("NOPERM");
    }

    private void check(List<String> words, boolean inScript) throws IOException {
        Args args = Args.of(words.toArray(String[]::new));
        CommandEntry entry = INDEX.find(args);
        if (entry == null || !entry.spec().accepts(args.count())) {
            return;
        }
        List<String> foreign =
                words.stream().filter(word -> word.startsWith("#")).toList();
        boolean denied = USER.check(entry, args, 0) != null;
        if (denied && foreign.isEmpty() && !words.contains("")) {
            violations.put(entry.name(), "is refused: " + words);
        }
        if (!inScript && (denied || SortAccess.denied(USER, entry, args, 0) != null)) {
            return;
        }
        // Both engines get the same number of calls, from which they derive their random numbers.
        for (String key : foreign) {
            with.call(List.of("SET", key, "secret"));
            with.call(List.of("COPY", key.substring(1), key, "REPLACE"));
            without.call(List.of("DEL", key));
            without.call(List.of("DEL", key));
        }
        List<Reply> before = dump(foreign);
        List<String> request = inScript ? inScript(words) : words;
        // Without a foreign key, replies may still differ in memory addresses.
        if (!with.call(request).equals(without.call(request)) && !foreign.isEmpty()) {
            violations.put(entry.name(), "reads: " + request);
        }
        if (!dump(foreign).equals(before)) {
            violations.put(entry.name(), "writes: " + request);
        }
    }

    private static List<String> inScript(List<String> words) {
        return Stream.concat(
                        Stream.of("BALSA", "AS", "app", RIGHTS, "EVAL", "return redis.pcall(unpack(ARGV))", "0"),
                        words.stream())
                .toList();
    }

    private List<Reply> dump(List<String> keys) throws IOException {
        List<Reply> dumps = new ArrayList<>();
        for (EngineServer engine : List.of(with, without)) {
            for (String key : keys) {
                dumps.add(engine.call(List.of("DUMP", key)));
                dumps.add(engine.call(List.of("PEXPIRETIME", key)));
            }
        }
        return dumps;
    }
}
