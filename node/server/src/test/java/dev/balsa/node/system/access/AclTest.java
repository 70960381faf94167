package dev.balsa.node.system.access;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies random ACL rules and runs commands as those users, on a node and on a redis-server. All replies must match.
 * The server is 7.0, so its texts are converted to those of 7.2. The seed is printed; -Dbalsa.seed=... replays it.
 */
@Integration
class AclTest {
    private static final int STEPS = Integer.getInteger("balsa.requests", 4_000);
    private static final String[] USERS = {"alice", "bob"};
    private static final String[] KEYS = {"a", "b", "ab", "c", "{a}x"};
    private static final String[] PASSWORDS = {"p1", "p2", ""};
    private static final String[] RULES = {
        "on",
        "off",
        "nopass",
        "resetpass",
        ">p1",
        ">p2",
        "<p1",
        "<p2",
        "~*",
        "~a*",
        "~b",
        "%R~a*",
        "%W~b*",
        "%RW~c",
        "%~x",
        "%RR~x",
        "%X~x",
        "allkeys",
        "resetkeys",
        "&*",
        "&ch*",
        "&news",
        "allchannels",
        "resetchannels",
        "+@all",
        "-@all",
        "allcommands",
        "nocommands",
        "+get",
        "-get",
        "+set",
        "-set",
        "+GETSET",
        "+@read",
        "-@write",
        "+@string",
        "-@dangerous",
        "+@fast",
        "+@connection",
        "+@transaction",
        "+@keyspace",
        "+config|get",
        "-config|set",
        "+config",
        "-config",
        "+select|0",
        "+select|",
        "-select",
        "+config|get|x",
        "+nosuch",
        "-@nosuch",
        "+@Set",
        "(~c +get)",
        "(%R~b* +@read)",
        "(~x",
        "+get)",
        "(allkeys +mget -@write)",
        "(+nosuch)",
        "clearselectors",
        "reset",
        "sanitize-payload",
        "skip-sanitize-payload",
        "#zz",
        "!zz",
        "nonsense",
        "",
        "#0bfe935e70c321c7ca3afc75ce0d0ca2f98b5422e008bb31c00c6d7f1f1c0ad6",
        "!0bfe935e70c321c7ca3afc75ce0d0ca2f98b5422e008bb31c00c6d7f1f1c0ad6"
    };

    private @Nullable RedisServer redis;
    private @Nullable LocalNode node;

    @TempDir
    private Path root;

    /** A connection to each server. */
    private record Pair(RespClient ours, RespClient theirs) {}

    @AfterEach
    void stop() {
        if (redis != null) {
            redis.close();
        }
    }

    @Test
    void random_users_may_what_they_may_in_redis() throws Exception {
        long seed = Seed.of(AclTest.class);
        Pair admin = start();
        compare(new Random(seed), seed, admin);
        stopNode();
    }

    @Test
    void a_selector_within_an_open_selector_is_refused() throws Exception {
        Pair admin = start();
        for (String rules : List.of("(~x off (~y +get)", "(~x (~y)", "(~x (~y", "(~w +get) (~x +get (~y")) {
            String[] words = ("ACL SETUSER alice " + rules).split(" ");
            assertThat(ask(admin.ours(), words)).startsWith("-ERR").isEqualTo(ask(admin.theirs(), words));
        }
        stopNode();
    }

    /** Starts a redis-server and a node, and connects to each. */
    private Pair start() throws Exception {
        redis = RedisServer.start(root);
        node = LocalNode.start(root);
        return pair();
    }

    private Pair pair() throws Exception {
        return new Pair(
                Objects.requireNonNull(node).connect(),
                connect(Objects.requireNonNull(redis).port()));
    }

    private void stopNode() throws Exception {
        Objects.requireNonNull(node).stop();
    }

    @Test
    void a_denied_script_call_appears_in_the_acl_log() throws Exception {
        Pair admin = start();
        Pair user = pair();
        for (String line : List.of("ACL SETUSER alice on >p +@all -incr ~k &news", "SET k v", "SET other v")) {
            assertThat(ask(admin.ours(), line.split(" "))).isEqualTo(ask(admin.theirs(), line.split(" ")));
        }
        List<String> scripts = List.of(
                "return redis.pcall('get', 'other')",
                "return redis.call('incr', KEYS[1])",
                "redis.pcall('publish', 'olds', 'x'); return 1",
                "return redis.call('get', 'other')",
                "return redis.call('get', 'k')",
                "return redis.acl_check_cmd('incr', 'k')");
        for (RespClient client : List.of(user.ours(), user.theirs())) {
            assertThat(ask(client, "AUTH", "alice", "p")).contains("OK");
            for (String script : scripts) {
                ask(client, "EVAL", script, "1", "k");
            }
            ask(client, "EVAL_RO", "return redis.pcall('strlen', 'third')", "1", "k");
        }
        List<String> ours = log(admin.ours());
        assertThat(ours).hasSize(4).isEqualTo(log(admin.theirs()));
        assertThat(ask(admin.ours(), "ACL", "LOG")).contains("cmd=eval", "user=alice");
        stopNode();
    }

    /** Returns the count, reason, context, object and user of each ACL LOG entry. */
    private static List<String> log(RespClient client) throws IOException {
        List<String> entries = new ArrayList<>();
        Matcher entry = Pattern.compile("\"count\", \\(integer\\) (\\d+), (\"reason\".*?\"username\", \"[^\"]*\")")
                .matcher(ask(client, "ACL", "LOG"));
        while (entry.find()) {
            entries.add(entry.group(1) + " " + entry.group(2));
        }
        return entries;
    }

    private void compare(Random random, long seed, Pair admin) throws Exception {
        Pair[] users = {pair(), pair()};
        int denied = 0;
        int allowed = 0;
        for (int step = 0; step < STEPS; step++) {
            int user = random.nextInt(USERS.length);
            boolean asUser = random.nextInt(3) > 0;
            String[] words = asUser ? command(random, USERS[user]) : administration(random, USERS[user]);
            Pair pair = asUser ? users[user] : admin;
            String reply = ask(pair.ours(), words);
            String expected = ask(pair.theirs(), words);
            assertThat(shown(words, reply, USERS[user]))
                    .as("seed %d, step %d, %s: %s", seed, step, asUser ? USERS[user] : "admin", List.of(words))
                    .isEqualTo(shown(words, expected, USERS[user]));
            if (asUser && reply.startsWith("-NOPERM")) {
                denied++;
            } else if (asUser) {
                allowed++;
            }
            if (words[0].equals("ACL") && words[1].equals("DELUSER") && reply.contains("1")) {
                users[user] = pair();
            }
        }
        System.out.println(denied + " commands denied, " + allowed + " not");
        // The counts depend on how often a connection authenticated successfully.
        assertThat(denied).isGreaterThan(STEPS / 200);
        assertThat(allowed).isGreaterThan(STEPS / 20);
    }

    private static String[] administration(Random random, String user) {
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> {
                List<String> words = new ArrayList<>(List.of("ACL", "SETUSER", user));
                for (int i = random.nextInt(5); i >= 0; i--) {
                    words.add(RULES[random.nextInt(RULES.length)]);
                }
                yield words.toArray(String[]::new);
            }
            case 8 -> new String[] {"ACL", "SETUSER", user, "on", "nopass", "allkeys", "allcommands"};
            case 9, 10, 11 -> {
                List<String> words = new ArrayList<>(List.of("ACL", "DRYRUN", user));
                words.addAll(List.of(command(random, user)));
                yield words.toArray(String[]::new);
            }
            case 12 -> new String[] {"ACL", "GETUSER", random.nextInt(9) > 0 ? user : "nobody"};
            case 13 -> random.nextInt(9) > 0 ? new String[] {"ACL", "USERS"} : new String[] {"ACL", "CAT"};
            case 14 ->
                random.nextInt(6) > 0
                        ? new String[] {"ACL", "DELUSER", "nobody"}
                        : new String[] {"ACL", "DELUSER", random.nextInt(5) > 0 ? user : "default"};
            default ->
                random.nextInt(3) > 0 ? new String[] {"ACL", "LOG", "RESET"} : new String[] {"ACL", "GENPASS", "-1"};
        };
    }

    private static String[] command(Random random, String user) {
        String key = KEYS[random.nextInt(KEYS.length)];
        String other = KEYS[random.nextInt(KEYS.length)];
        String line = switch (random.nextInt(44)) {
            case 0, 1, 2, 3, 4, 5 -> "AUTH " + user + " " + PASSWORDS[random.nextInt(PASSWORDS.length)] + "_";
            case 6 -> "HELLO 2 AUTH " + user + " p1";
            case 7, 8 -> "GET " + key;
            case 9 -> "SET " + key + " 1";
            case 10 -> "SET " + key + " 1 GET";
            case 11 -> "SET " + key + " 1 EX 100000";
            case 12 -> "MGET " + key + " " + other;
            case 13 -> "MSET " + key + " 1 " + other + " 2";
            case 14 -> "RENAME " + key + " " + other;
            case 15 -> "COPY " + key + " " + other;
            case 16 -> "EXISTS " + key + " " + other;
            case 17 -> "BITFIELD " + key + " GET u8 0";
            case 18 -> "BITFIELD " + key + " OVERFLOW SAT GET u8 0 SET u8 0 49";
            case 19 -> "DEL " + key;
            case 20 -> "GETDEL " + key;
            case 21 -> "APPEND " + key + " x";
            case 22 -> "SELECT " + random.nextInt(2);
            case 23 -> "CONFIG GET maxclient";
            case 24 -> "CONFIG SET nosuch 1";
            case 25 -> "SINTERCARD 2 " + key + " " + other;
            case 26 -> "ZUNIONSTORE z{a} 2 z" + key + " z" + other;
            case 27 -> "SORT l" + key + " BY w_* GET #";
            case 28 -> "SORT l" + key + " STORE " + other;
            case 29 -> "LMPOP 2 l" + key + " l" + other + " LEFT";
            case 30 -> "ACL WHOAMI";
            case 31 -> "STRLEN " + key;
            case 32, 33 -> "INCR n" + key;
            case 34 -> "DECR " + key;
            case 35 -> "TYPE " + key;
            case 36 -> "OBJECT REFCOUNT nosuch" + key;
            case 37 -> "NOSUCH " + key;
            case 38 -> "GET";
            case 39 -> "EVAL return(redis.pcall('SET','" + key + "',1).ok) 1 " + other;
            case 40 ->
                "EVAL return{redis.acl_check_cmd('GET','" + key + "'),redis.acl_check_cmd('SORT','" + other + "')} 0";
            case 41 -> "EVAL_RO return(type(redis.pcall('GET','" + key + "'))) 0";
            case 42 -> "EVALSHA_RO nosuch 1 " + key;
            default -> "PING";
        };
        String[] words = line.split(" ", -1);
        if (words[0].equals("AUTH")) {
            words[2] = words[2].substring(0, words[2].length() - 1);
        }
        return words;
    }

    /** The reply as 7.2 would give it. */
    private static String shown(String[] words, String reply, String user) {
        String text = reply.replace(
                        "NOPERM this user has no permissions to run",
                        "NOPERM User " + user + " has no permissions to run")
                .replace(
                        "NOPERM this user has no permissions to access one of the keys used as arguments",
                        "NOPERM No permissions to access a key")
                .replace("This user has no permissions to", "User " + user + " has no permissions to");
        if (words.length == 2 && words[1].equals("CAT")) {
            // The reference server has no modules.
            return text.replaceAll(", \"(array|json|bloom|cuckoo|cms|topk|tdigest|search|timeseries|vectorset)\"", "");
        }
        if (words.length > 1 && words[1].equals("GETUSER")) {
            // 7.0 recomputes the rules from their effect; the 7.2 format is compared elsewhere.
            return text.replaceAll("(, )?\"(skip-)?sanitize-payload\"", "").replaceAll("\"[-+]@all[^\"]*\"", "rules");
        }
        return text.startsWith("[\"server\"") ? "greeting" : text;
    }
}
