package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.server.CommandCommands;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecReply;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommandTableTest {
    /** The output of COMMAND in Redis 7.2.6 for each command; see {@link #facts}. */
    private static final Path FACTS = Path.of("src/test/resources/command-facts-7.2.txt");

    private static final String MAY_WRITE = "says that it may write, so that proxies send it to a leader";
    private static final String MAY_WAIT = "says that it may wait, so that proxies give it a link of its own";

    /** Commands whose metadata differs from Redis, with the reason. */
    private static final Map<String, String> OTHERS = Map.of(
            "debug",
            "has subcommands here, because DEBUG OBJECT has a key",
            "sort",
            "says where STORE's key is, so that proxies need not know the command",
            "sinterstore",
            "overwrites its destination, as Redis 8 reports",
            "eval",
            MAY_WRITE,
            "evalsha",
            MAY_WRITE,
            "fcall",
            MAY_WRITE,
            "script|flush",
            MAY_WRITE,
            "script|load",
            MAY_WRITE,
            "wait",
            MAY_WAIT,
            "waitaof",
            MAY_WAIT);

    private static final Set<String> DATA_GROUPS = Set.of(
            "string",
            "hash",
            "list",
            "set",
            "sorted-set",
            "stream",
            "bitmap",
            "hyperloglog",
            "geo",
            "generic",
            "transactions");

    @Test
    void every_row_with_a_body_has_a_transcript_and_every_transcript_a_row() throws IOException {
        Set<String> rows = new TreeSet<>();
        for (Command command : flat(Commands.TABLE.all())) {
            if (!command.isServedElsewhere()) {
                rows.add(command.spec().name().replace('|', '-') + ".txt");
            }
        }
        Set<String> files = new TreeSet<>();
        try (var paths = Files.list(TranscriptTest.DIRECTORY)) {
            paths.forEach(path -> files.add(path.getFileName().toString()));
        }
        assertThat(files).isEqualTo(rows);
    }

    @Test
    void every_row_reports_its_group_its_version_and_one_sentence() {
        for (Command command : flat(Commands.TABLE.all())) {
            CommandSpec.Doc doc = command.spec().doc();
            assertThat(doc.group()).as(command.spec().name()).isNotEmpty();
            assertThat(doc.since()).as(command.spec().name()).matches("\\d+\\.\\d+\\.\\d+");
            assertThat(doc.summary()).as(command.spec().name()).matches("[A-Z].*[.]");
        }
    }

    @Test
    void a_row_with_a_body_reads_or_writes_the_keyspace() {
        for (Command command : flat(Commands.TABLE.all())) {
            CommandSpec spec = command.spec();
            boolean touches = spec.isWrite() || spec.isReadOnly();
            // Redis does not flag script introspection as a read, although it is served like one.
            boolean tells =
                    spec.categories().contains("scripting") && spec.name().contains("|");
            if (!command.isServedElsewhere() && !spec.name().endsWith("|help") && !tells) {
                assertThat(touches).as(spec.name()).isTrue();
            }
            assertThat(spec.isWrite() && spec.isReadOnly()).as(spec.name()).isFalse();
            if (command.isServedElsewhere()) {
                // The frontend extracts the keys of WATCH and the slots of shard channels; its other commands have no
                // keys.
                boolean found = Set.of("ssubscribe", "sunsubscribe", "spublish", "watch")
                        .contains(spec.name());
                boolean refused = command.refusal() != null;
                assertThat(spec.keySpecs().isEmpty() || refused).as(spec.name()).isEqualTo(!found);
                // A write of the frontend must not reach a group in a script or a transaction.
                boolean reachesGroups = !spec.has(CommandFlag.NOSCRIPT) || !spec.has(CommandFlag.NO_MULTI);
                assertThat(spec.isWrite() && !refused && reachesGroups)
                        .as(spec.name())
                        .isFalse();
            }
        }
    }

    @Test
    void a_name_is_found_in_any_case_and_nothing_else_is() {
        assertThat(name("gEt")).isEqualTo("get");
        assertThat(name("OBJECT", "FREQ", "k")).isEqualTo("object|freq");
        assertThat(name("object")).isEqualTo("object");
        assertThat(name("object", "nosuch")).isNull();
        assertThat(name("nosuch")).isNull();
        assertThat(name("object|freq")).isNull();
        assertThat(name("")).isNull();
    }

    @Test
    void a_refused_command_says_why_and_what_to_use_instead() {
        assertThat(Commands.TABLE.refusal(Args.of("ReplicaOf", "h", "1")))
                .matches("ERR REPLICAOF is not supported: .+\\. .+\\.");
        assertThat(Commands.TABLE.refusal(Args.of("cluster", "setslot", "1", "stable")))
                .startsWith("ERR CLUSTER SETSLOT is not");
        assertThat(Commands.TABLE.refusal(Args.of("get", "k"))).isNull();
        assertThat(Commands.TABLE.refusal(Args.of("nosuch"))).isNull();
    }

    @Test
    void clients_receive_the_facts_of_redis_7_2() throws IOException {
        if (Boolean.getBoolean("balsa.transcripts.rewrite")) {
            Files.write(
                    FACTS,
                    theirSpecs().values().stream().map(CommandTableTest::facts).toList());
        }
        RespWriter reply = new RespWriter(1024);
        new CommandCommands(Commands.TABLE.specs()).run(Args.of("COMMAND"), reply);
        Map<String, String> ours = new TreeMap<>();
        byName(SpecReply.read(reply.copy())).forEach((name, spec) -> ours.put(name, facts(spec)));
        List<String> theirs = Files.readAllLines(FACTS);
        theirs.removeIf(facts -> OTHERS.containsKey(facts.split(" ", 2)[0]));
        assertThat(ours.values()).containsAll(theirs);
    }

    @Test
    void a_proxy_reads_the_flags_that_the_node_goes_by() {
        RespWriter reply = new RespWriter(1024);
        new CommandCommands(Commands.TABLE.specs()).run(Args.of("COMMAND"), reply);
        Map<String, Long> read = new TreeMap<>();
        byName(SpecReply.read(reply.copy())).forEach((name, spec) -> read.put(name, spec.flagBits()));
        for (Command command : flat(Commands.TABLE.all())) {
            assertThat(read).containsEntry(command.spec().name(), command.spec().flagBits());
        }
    }

    @Integration
    @Test
    void rows_that_are_not_in_redis_7_0_are_of_later_versions_or_our_own() throws IOException {
        Map<String, CommandSpec> theirs = theirSpecs();
        Set<String> more = new TreeSet<>();
        for (Command command : flat(Commands.TABLE.all())) {
            String name = command.spec().name();
            if (!theirs.containsKey(name)
                    && !name.startsWith("balsa")
                    && !name.startsWith("debug|")
                    && !command.spec().doc().group().equals("array")
                    && BuiltInModule.of(command.spec()).isEmpty()) {
                more.add(name);
            }
        }
        assertThat(more)
                .containsExactly(
                        "client|no-touch",
                        "client|setinfo",
                        "clusterscan",
                        "cluster|cancelslotmigrations",
                        "cluster|getslotmigrations",
                        "cluster|migrateslots",
                        "cluster|migration",
                        "cluster|myshardid",
                        "cluster|slot-stats",
                        "commandlog",
                        "commandlog|get",
                        "commandlog|help",
                        "commandlog|len",
                        "commandlog|reset",
                        "delex",
                        "delifeq",
                        "digest",
                        "hexpire",
                        "hexpireat",
                        "hexpiretime",
                        "hgetdel",
                        "hgetex",
                        "hotkeys",
                        "hotkeys|get",
                        "hotkeys|help",
                        "hotkeys|reset",
                        "hotkeys|start",
                        "hotkeys|stop",
                        "hpersist",
                        "hpexpire",
                        "hpexpireat",
                        "hpexpiretime",
                        "hpttl",
                        "hsetex",
                        "httl",
                        "increx",
                        "msetex",
                        "script|show",
                        "sentinel",
                        "waitaof",
                        "xackdel",
                        "xcfgset",
                        "xdelex",
                        "xidmprecord",
                        "xnack");
    }

    @Integration
    @Test
    void every_command_on_data_has_a_row_with_the_group_and_the_versions_of_redis() throws IOException {
        List<String> wrong = new ArrayList<>();
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_7_0);
                EngineServer ours = new EngineServer(1)) {
            Map<String, Map<String, String>> our = docs(ours);
            docs(redis).forEach((name, their) -> {
                Map<String, String> fields = our.get(name);
                if (fields == null && DATA_GROUPS.contains(their.getOrDefault("group", ""))) {
                    wrong.add(name + " is missing");
                }
                for (String field : List.of("since", "group", "doc_flags", "deprecated_since", "replaced_by")) {
                    if (fields != null && !Objects.equals(fields.get(field), their.get(field))) {
                        wrong.add(name + " " + field + ": " + fields.get(field) + ", there " + their.get(field));
                    }
                }
            });
        }
        assertThat(wrong).isEmpty();
    }

    /** The fields of COMMAND DOCS as text, by the name of the command or subcommand. */
    private static Map<String, Map<String, String>> docs(Server server) throws IOException {
        server.protocol(3);
        Map<String, Map<String, String>> docs = new TreeMap<>();
        docs(((Reply.Pairs) server.call("COMMAND", "DOCS")).items(), docs);
        return docs;
    }

    private static void docs(List<Reply> commands, Map<String, Map<String, String>> docs) {
        for (int i = 0; i < commands.size(); i += 2) {
            Map<String, String> fields = new TreeMap<>();
            List<Reply> items = ((Reply.Pairs) commands.get(i + 1)).items();
            for (int j = 0; j < items.size(); j += 2) {
                String field = ((Reply.Bulk) items.get(j)).bytes();
                fields.put(field, items.get(j + 1).shown().replaceAll("[\"`!]", "")); // 7.0 marks up command names
                if (field.equals("subcommands")) {
                    docs(((Reply.Pairs) items.get(j + 1)).items(), docs);
                }
            }
            docs.put(((Reply.Bulk) commands.get(i)).bytes(), fields);
        }
    }

    @Test
    void a_proxy_reads_the_same_table_from_our_reply() {
        RespWriter reply = new RespWriter(1024).protocol(3);
        new CommandCommands(Commands.TABLE.specs()).run(Args.of("COMMAND"), reply);
        List<CommandSpec> read = SpecReply.read(reply.copy());
        assertThat(read.stream().map(CommandTableTest::facts).toList())
                .isEqualTo(Commands.TABLE.specs().all().stream()
                        .map(CommandTableTest::facts)
                        .toList());
    }

    private static String facts(CommandSpec spec) {
        List<CommandFlag> flags = new ArrayList<>();
        for (CommandFlag flag : CommandFlag.values()) {
            if (spec.has(flag)) {
                flags.add(flag);
            }
        }
        List<String> keys = spec.keySpecs().stream()
                .map(key -> new TreeSet<>(
                                List.of(key.flags().toUpperCase(Locale.ROOT).split(" "))) + " " + key.keyword() + " "
                        + key.begin() + " " + key.find())
                .toList();
        return spec.name() + " " + spec.arity() + " " + flags + " " + spec.firstKey() + " " + spec.lastKey() + " "
                + spec.keyStep() + " " + spec.categories() + " " + keys + " " + new TreeSet<>(spec.tips());
    }

    private static Map<String, CommandSpec> theirSpecs() throws IOException {
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_7_0)) {
            return byName(SpecReply.read(redis.raw("COMMAND").getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    private static Map<String, CommandSpec> byName(List<CommandSpec> all) {
        Map<String, CommandSpec> specs = new TreeMap<>();
        for (CommandSpec spec : all) {
            specs.put(spec.name(), spec);
            spec.subcommands().forEach(sub -> specs.put(sub.name(), sub));
        }
        return specs;
    }

    static List<Command> flat(List<Command> commands) {
        List<Command> all = new ArrayList<>();
        for (Command command : commands) {
            all.add(command);
            all.addAll(command.subcommands());
        }
        return all;
    }

    private static @Nullable String name(String... request) {
        Command command = Commands.TABLE.find(Args.of(request));
        return command == null ? null : command.spec().name();
    }
}
