package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the commands that {@link Redis8DifferentialTest} omits against a whole node: connections, transactions,
 * Pub/Sub, scripts, users, the server and the cluster. Each request runs in a short session, in RESP2 or RESP3. The
 * replies are those of Redis 8.8 or Redis 7.2, except for the differences in docs/reference/compatibility.md.
 */
@Integration
class Redis8SessionDifferentialTest {
    private static final int SESSIONS = Integer.getInteger("balsa.sessions", 2_000);
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final String END = "end of session";
    /** Random arguments would stop the server, suspend it or connect it to another one; three commands are slow. */
    private static final List<String> FIXED = List.of(
            "shutdown ABORT",
            "shutdown x",
            "failover ABORT",
            "failover x",
            "debug x",
            "psync a",
            "sync a",
            "replconf listening-port 1",
            "replconf x",
            "client pause 0",
            "client pause x",
            "client pause -1",
            "client reply ON",
            "client reply x",
            "monitor x",
            "pfselftest",
            "memory purge",
            "cluster failover x",
            "cluster meet a",
            "cluster forget a",
            "cluster reset x");

    private static final List<List<String>> SCRIPTS = List.of(
            List.of("eval", "return {KEYS[1], ARGV[1], 1.5, true, false}", "1", "a", "b"),
            List.of("eval_ro", "return redis.pcall('SET', KEYS[1], 1)", "1", "a"),
            List.of("evalsha", "930269f31393d0be681588b6ab08dccee7d6bb67", "0"),
            List.of("function", "load", "#!lua name=a\nredis.register_function('a', function(k, v) return v end)"));
    private static final List<String> PRELUDES = List.of(
            "PING",
            "PING",
            "PING",
            "MULTI",
            "SUBSCRIBE a",
            "PSUBSCRIBE a*",
            "SSUBSCRIBE a",
            "SELECT 1",
            "WATCH string0",
            "CLIENT TRACKING ON OPTIN",
            "CLIENT SETNAME a",
            "SET string0 a",
            "ACL SETUSER a on nopass ~a* +get",
            "SCRIPT LOAD return(1)");
    /** These replies describe the server itself, so only their types are compared. */
    private static final String SELF_DESCRIBING = ".*help|acl.(cat|genpass|log)|client.(id|info|kill|list)|hello"
            + "|command.(count|docs|info|list)|config.get|function.dump|lastsave|latency.*|lolwut|memory.*|slowlog.*"
            + "|hotkeys.get|info|module.list|role|time|waitaof|cluster.(info|links|myid|myshardid|nodes|shards|slots)";

    private final long seed = Seed.of(Redis8SessionDifferentialTest.class);
    private final Map<String, String> unexplained = new TreeMap<>();

    @TempDir
    private Path directory;

    /** The ports of Balsa, Redis 8.8 and Redis 7.2. */
    private record Servers(int ours, int newer, int older) {}

    @Test
    void sessions_get_the_replies_of_redis() throws Exception {
        int clusterPort = Ports.free();
        LocalNode node = LocalNode.start(
                Files.createDirectory(directory.resolve("balsa")),
                "--cluster-port",
                "" + clusterPort,
                "--enable-debug-command",
                "yes");
        try (RespConnection balsa = new RespConnection(node.port());
                RedisConnection newer = new RedisConnection(Reference.REDIS_8_8);
                RedisConnection older = new RedisConnection();
                RedisServer newerCluster = cluster(Reference.REDIS_8_8);
                RedisServer olderCluster = cluster(Reference.REDIS_7_2)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> balsa.call("DBSIZE") instanceof Reply.Whole);
            Servers plain = new Servers(node.port(), newer.port(), older.port());
            Servers cluster = new Servers(clusterPort, newerCluster.port(), olderCluster.port());
            List<List<String>> fixed =
                    FIXED.stream().map(line -> List.of(line.split(" ", -1))).toList();
            Set<String> fixedNames =
                    fixed.stream().map(Redis8SessionDifferentialTest::name).collect(Collectors.toSet());
            PeerCommands commands = new PeerCommands(
                    newer,
                    seed,
                    spec -> !Redis8DifferentialTest.covers(spec)
                            && isServed(spec.name())
                            && !fixedNames.contains(spec.name()));
            Set<String> unsent = new TreeSet<>(
                    commands.specs().stream().map(CommandSpec::name).toList());
            Random random = new Random(seed);
            for (int i = 0; i < SESSIONS || !unsent.isEmpty(); i++) {
                boolean isFixed = i < 2 * fixed.size();
                List<String> request = isFixed
                        ? fixed.get(i / 2)
                        : random.nextInt(20) == 0 ? SCRIPTS.get(random.nextInt(SCRIPTS.size())) : commands.fromSyntax();
                boolean ofCluster = request.getFirst().matches("cluster|asking|readonly|readwrite");
                // WAIT blocks outside a transaction.
                String prelude = request.getFirst().startsWith("wait")
                        ? "MULTI"
                        : isFixed || ofCluster ? "PING" : PRELUDES.get(random.nextInt(PRELUDES.size()));
                // A node with a cluster port accepts the option SLOTS of HOTKEYS, as only Redis Cluster does.
                boolean isHotKeys = request.getFirst().equals("hotkeys");
                // Both ports of the node share their data, but the two Redis servers do not.
                prelude = isHotKeys && prelude.matches("(SET|ACL|SCRIPT) .*") ? "PING" : prelude;
                compare(ofCluster || isHotKeys ? cluster : plain, 2 + i % 2, prelude, request);
                unsent.remove(name(request));
            }
        } finally {
            node.stop();
        }
        assertThat(unexplained.values()).as("seed " + seed).isEmpty();
    }

    private RedisServer cluster(Reference reference) throws IOException {
        RedisServer server = RedisServer.start(
                reference,
                Files.createDirectory(directory.resolve(reference.name())),
                "--cluster-enabled",
                "yes",
                "--cluster-port",
                "" + Ports.free());
        try (RespConnection connection = new RespConnection(server.port())) {
            connection.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        }
        return server;
    }

    /** The commands of modules are compared in transcripts. */
    private static boolean isServed(String name) {
        Command command = Commands.TABLE.find(Args.of(name.split("[|]", -1)));
        return command != null
                && command.refusal() == null
                && BuiltInModule.of(command.spec()).isEmpty();
    }

    private static String name(List<String> request) {
        Command command = Commands.TABLE.find(Args.of(request.toArray(String[]::new)));
        return command == null ? request.getFirst() : command.spec().name();
    }

    private void compare(Servers ports, int protocol, String prelude, List<String> request) throws IOException {
        String name = name(request);
        String our = session(ports.ours(), protocol, prelude, request);
        String newer = session(ports.newer(), protocol, prelude, request);
        String older = session(ports.older(), protocol, prelude, request);
        if (our.equals(newer) || our.equals(older) || isListed(name, prelude, request, our, newer)) {
            return;
        }
        List<String> parsed = request.stream().map(word -> asParsed(name, word)).toList();
        String expected = parsed.equals(request) ? newer : session(ports.newer(), protocol, prelude, parsed);
        if (!our.equals(expected) && !isListed(name, prelude, parsed, our, expected)) {
            unexplained.putIfAbsent(
                    name + our.contains("(error)") + newer.contains("(error)"),
                    String.format(
                            Locale.ROOT,
                            "%n%s; %.90s in RESP%d%n  ours   %.200s%n  theirs %.200s",
                            prelude,
                            request,
                            protocol,
                            our,
                            newer));
        }
    }

    /** Returns the word that means to Redis what the given one means to Balsa. */
    private static String asParsed(String name, String word) {
        if (name.matches("cluster.(count|get)keysinslot|slowlog.get|wait.*") && word.equals("+1")) {
            return "1";
        }
        if (name.matches("acl.(genpass|log)|client.*|hello|select") && word.equals("" + Long.MIN_VALUE)) {
            return "x";
        }
        // Redis checks the characters of a client's name, library or version only up to the first zero byte.
        return name.matches("client.set(name|info)|hello") ? word.replace('\0', ' ') : word;
    }

    private static boolean isListed(String name, String prelude, List<String> request, String our, String their) {
        boolean accepted = !our.contains("(error)");
        return switch (name) {
            // Redis omits this error while other replies are waiting to be sent.
            case "auth", "hello" -> our.contains("WRONGPASS") && !their.contains("(error)");
            // The log is always on, and a negative number of replicas counts as 0, as it does for WAIT.
            case "waitaof" ->
                their.contains("appendonly is disabled")
                        || their.contains("out of range")
                                && (!accepted || request.get(2).startsWith("-"));
            // The texts of these errors differ.
            case "cluster|migration", "cluster|count-failure-reports", "cluster|replicas", "cluster|slaves" ->
                !accepted && their.contains("(error)");
            // The Lua compiler names a zero byte in its error.
            case "eval", "eval_ro", "script|load" ->
                our.replace(" near 'char(0)'", "").equals(their);
            // The error names the alternative.
            case "cluster|reset" -> our.contains("balsa cluster remove");
            case "acl|load", "acl|save" -> our.contains("not configured to use an ACL file");
            // Redis has one child process, and may schedule or reject an operation that Balsa starts.
            case "bgsave", "bgrewriteaof", "save" ->
                their.matches("(?s).*(scheduled|started|progress|child).*") && (accepted || our.contains("progress"))
                        || our.contains("progress");
            // The pipelined RESET may end the tracking before the invalidation is sent.
            case "flushall", "flushdb" -> prelude.contains("TRACKING") && accepted;
            // Forms that Redis rejects: Valkey's filters, any argument, a subscription in a transaction.
            case "client|list" -> their.contains("syntax error");
            case "lolwut" -> accepted;
            case "ssubscribe" -> prelude.equals("MULTI") && accepted;
            // Client IDs and cursors are server-specific.
            case "client|tracking" -> request.contains("REDIRECT") && (our + their).contains("does not exist");
            case "client|kill", "client|unblock" -> request.stream().anyMatch(word -> word.matches("[0-9]+"));
            case "scan" ->
                accepted && (!request.get(1).equals("0") || request.contains("COUNT") && !their.contains("(error)"));
            default -> false;
        };
    }

    /** Returns the replies that follow the prelude. */
    private static String session(int port, int protocol, String prelude, List<String> request) throws IOException {
        boolean typesOnly = name(request).matches(SELF_DESCRIBING);
        StringBuilder replies = new StringBuilder();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            InputStream in = new BufferedInputStream(socket.getInputStream());
            out.write(RawClient.frame("HELLO", "" + protocol));
            out.write(RawClient.frame(prelude.split(" ", -1)));
            out.write(RawClient.frame(request.toArray(String[]::new)));
            out.write(RawClient.frame(prelude.equals("MULTI") ? "EXEC" : "PING"));
            out.write(RawClient.frame("RESET"));
            out.write(RawClient.frame("ECHO", END));
            out.flush();
            Reply.read(in);
            Reply.read(in);
            for (Reply reply = Reply.read(in); !reply.equals(new Reply.Bulk(END)); reply = Reply.read(in)) {
                Reply result = prelude.equals("MULTI")
                                && reply instanceof Reply.Elements all
                                && all.items().size() == 1
                        ? all.items().getFirst()
                        : reply;
                replies.append(
                                typesOnly && !(result instanceof Reply.Failure)
                                        ? result.getClass().getSimpleName()
                                        : result.shown().replaceAll("\\s+", " "))
                        .append("; ");
            }
        } catch (EOFException | SocketException e) {
            replies.append("closed");
        }
        return replies.toString();
    }
}
