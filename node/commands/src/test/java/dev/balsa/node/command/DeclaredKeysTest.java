package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** ACL rules and routing rely on the keys that a command declares, so it must neither change nor reveal any other. */
@Integration
class DeclaredKeysTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 15_000);
    private static final List<String> TYPES = RandomRequests.TYPES;

    private final long seed = Seed.of(DeclaredKeysTest.class);
    private final Random random = new Random(seed);

    @Test
    void no_command_changes_or_reveals_a_key_that_it_does_not_declare() throws IOException {
        RandomRequests requests = new RandomRequests(seed);
        Map<String, String> violations = new TreeMap<>();
        try (EngineServer engine = new EngineServer(1_700_000_000_000L)) {
            Map<String, Reply> planted = new TreeMap<>();
            for (int i = 0; i < 4 * TYPES.size(); i++) {
                String key = TYPES.get(i / 4) + i % 4;
                plant(engine, key);
                planted.put(key, engine.call("DUMP", key));
            }
            for (int i = 0; i < REQUESTS; i++) {
                List<String> request = i % 50 == 0 ? geoStore() : withRepeatedOption(requests.next());
                Args args = Args.of(request.toArray(String[]::new));
                var command = Commands.TABLE.find(args);
                // Scripts are checked call by call, and SORT's patterns need permission for all keys.
                if (command == null
                        || command.runsScript()
                        || request.getFirst().matches("(?i)balsa|debug|sort.*")
                        || !command.spec().accepts(args.count())) {
                    continue;
                }
                Set<String> declared = new HashSet<>();
                boolean malformed = SpecTable.keys(command.spec(), args, key -> declared.add(args.text(key))) < 0;
                String reply = engine.call(request).shown();
                // The ACL checks no key of a malformed request.
                if (malformed && !reply.startsWith("(error)") && !declared.isEmpty()) {
                    violations.putIfAbsent(command.spec().name(), request + " succeeds without valid keys");
                }
                for (Map.Entry<String, Reply> key : planted.entrySet()) {
                    boolean changed = !engine.call("DUMP", key.getKey()).equals(key.getValue());
                    if (!declared.contains(key.getKey()) && (changed || reply.contains(marker(key.getKey())))) {
                        violations.putIfAbsent(command.spec().name(), request + " touches " + key.getKey());
                    }
                    if (changed) {
                        plant(engine, key.getKey());
                    }
                }
                for (String key : declared.stream()
                        .filter(key -> !planted.containsKey(key))
                        .toList()) {
                    engine.call("DEL", key);
                }
                if (!engine.call("DBSIZE").equals(new Reply.Whole(planted.size()))) {
                    violations.putIfAbsent(command.spec().name(), request + " creates a key");
                }
            }
        }
        assertThat(violations).as("seed " + seed).isEmpty();
    }

    /** Repeats the last option with another key, because the last of two usually wins. */
    private List<String> withRepeatedOption(List<String> request) {
        List<String> words = new ArrayList<>(request);
        if (words.size() > 3 && random.nextInt(4) == 0) {
            words.addAll(List.of(words.get(words.size() - 2), "zset" + random.nextInt(4)));
        }
        return words;
    }

    private List<String> geoStore() {
        List<String> words = new ArrayList<>(List.of("GEORADIUS", "zset0", "13", "52", "100", "km"));
        for (int i = random.nextInt(4); i >= 0; i--) {
            words.add(random.nextBoolean() ? "STORE" : "STOREDIST");
            words.add(List.of("zset1", "zset2", "zset3", "STORE", "STOREDIST").get(random.nextInt(5)));
        }
        return words;
    }

    private static String marker(String key) {
        return "marker-of-" + key;
    }

    private static void plant(EngineServer engine, String key) throws IOException {
        engine.call("DEL", key);
        engine.call(
                switch (key.substring(0, key.length() - 1)) {
                    case "string" -> List.of("SET", key, marker(key));
                    case "list" -> List.of("RPUSH", key, marker(key));
                    case "set" -> List.of("SADD", key, marker(key));
                    case "zset" -> List.of("GEOADD", key, "13", "52", marker(key));
                    case "hash" -> List.of("HSET", key, "a", marker(key));
                    case "json" -> List.of("JSON.SET", key, "$", "{\"a\":\"" + marker(key) + "\",\"b\":[1]}");
                    case "array" -> List.of("ARSET", key, "1", marker(key));
                    case "timeseries" -> List.of("TS.ADD", key, "1", "1", "LABELS", "a", marker(key));
                    case "bf" -> List.of("BF.ADD", key, marker(key));
                    case "cf" -> List.of("CF.ADD", key, marker(key));
                    case "cms" -> List.of("CMS.INITBYDIM", key, "8", "2");
                    case "topk" -> List.of("TOPK.RESERVE", key, "2");
                    case "tdigest" -> List.of("TDIGEST.CREATE", key);
                    default -> List.of("XADD", key, "1-1", "a", marker(key));
                });
    }
}
