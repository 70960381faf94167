package dev.balsa.chaos.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.chaos.clients.Tool;
import dev.balsa.chaos.shipped.Installation.Server;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.metrics.Versions;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses every feature that needs a JDK module or a native library from the unpacked tar. */
@Integration
class PackageTest {
    private static final long TIERED_MEMORY_BYTES = 16 << 20;
    private static final int TIERED_KEYS = 48_000;
    private static final int PIPELINE = 100;
    private static final String[] TIERED = {"--maxmemory", "" + TIERED_MEMORY_BYTES, "--tier-max-bytes", "1gb"};
    private static final long TAR_BYTES_MAX = 77_500_000;
    /** Referenced only by unused code: the circuit breakers of commons-lang3, and the LDAP store of Bouncy Castle. */
    private static final Set<String> UNUSED_MODULES = Set.of("java.desktop", "java.sql");

    private static final Pattern PACKAGE_IN_DESCRIPTOR = Pattern.compile("L([a-z][\\w/]*)/[\\w$]+[;<]");
    private static final Map<String, String> NO_VARIABLES = Map.of();

    @TempDir
    static Path shared;

    private static Installation installed;

    @TempDir
    Path directory;

    @BeforeAll
    static void unpack() throws Exception {
        installed = Installation.build(shared.resolve("build"), shared.resolve("default"));
    }

    @Test
    void the_tar_is_small() throws IOException {
        assertThat(Files.size(installed.tar())).isLessThan(TAR_BYTES_MAX);
    }

    @Test
    void the_runtime_has_every_module_that_the_jars_reference() throws IOException {
        Set<String> packages = referencedPackages();
        List<String> needed = ModuleFinder.ofSystem().findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(module -> !Collections.disjoint(module.packages(), packages))
                .map(ModuleDescriptor::name)
                .filter(module -> !UNUSED_MODULES.contains(module))
                .toList();
        String modules = Files.readAllLines(installed.home().resolve("runtime/release")).stream()
                .filter(line -> line.startsWith("MODULES="))
                .findFirst()
                .orElseThrow();
        assertThat(needed).contains("java.base").isSubsetOf(modules.split("[\" ]"));
    }

    /** Scans the constant pools of the packaged classes, which takes seconds where jdeps takes minutes. */
    private static Set<String> referencedPackages() throws IOException {
        Set<String> packages = new HashSet<>();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(installed.home().resolve("lib"), "*.jar")) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    for (ZipEntry file : zip.stream()
                            .filter(each -> each.getName().endsWith(".class"))
                            .toList()) {
                        ClassModel model =
                                ClassFile.of().parse(zip.getInputStream(file).readAllBytes());
                        model.constantPool().forEach(entry -> addPackages(entry, packages));
                    }
                }
            }
        }
        return packages;
    }

    private static void addPackages(PoolEntry entry, Set<String> packages) {
        String descriptors = switch (entry) {
            case ClassEntry type -> "L" + type.asInternalName() + ";";
            // Member descriptors and signatures are plain strings in the pool.
            case Utf8Entry text -> text.stringValue();
            default -> "";
        };
        PACKAGE_IN_DESCRIPTOR
                .matcher(descriptors)
                .results()
                .forEach(match -> packages.add(match.group(1).replace('/', '.')));
    }

    @Test
    void a_server_backs_up_to_s3_and_the_backup_is_restored() throws Exception {
        String destination = "s3://backups/packaged";
        try (S3Server s3 = new S3Server();
                Server source =
                        installed.serve(directory.resolve("source"), s3.environment(), "--backup-to", destination);
                Server target = installed.serve(directory.resolve("target"), NO_VARIABLES)) {
            assertThat(source.call("SET greeting hello")).isEqualTo("+OK");
            await().atMost(Until.TIMEOUT).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
                installed.run(s3.environment(), "restore", destination, "--into", target.address(), "--replace");
                assertThat(target.call("GET greeting")).as(source.output()).isEqualTo("$5 hello");
            });
        }
    }

    @Test
    void tls_and_the_native_transport_serve_clients() throws Exception {
        CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(1));
        String ca = Files.writeString(directory.resolve("ca.crt"), authority.certificate())
                .toString();
        authority.issue(directory, "node", List.of("127.0.0.1"));
        String certificate = directory.resolve("node.crt").toString();
        String key = directory.resolve("node.key").toString();
        int port = Ports.free();
        try (Server server = installed.serve(
                directory,
                NO_VARIABLES,
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                certificate,
                "--tls-key-file",
                key,
                "--tls-ca-cert-file",
                ca)) {
            assertThat(Tool.run(
                                    "",
                                    List.of(
                                            Reference.REDIS_8_8.program("cli"),
                                            "--tls",
                                            "--cacert",
                                            ca,
                                            "--cert",
                                            certificate,
                                            "--key",
                                            key,
                                            "-p",
                                            "" + port,
                                            "SET",
                                            "a",
                                            "b"))
                            .output())
                    .isEqualTo("OK\n");
            assertThat(server.call("INFO server")).contains("multiplexing_api:epoll");
            assertThat(mappedFiles(server)).contains(installed.home().toRealPath() + "/lib/libnetty_tcnative");
        }
    }

    @Test
    void traces_reach_an_otlp_collector() throws Exception {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        try (Server server = installed.serve(
                        directory,
                        NO_VARIABLES,
                        "--slow-request-millis",
                        "1",
                        "--trace-endpoint",
                        "http://127.0.0.1:" + collector.getAddress().getPort());
                RawClient client = new RawClient(server.port())) {
            client.send("EVAL", "local n = 0 for i = 1, 3000000 do n = n + 1 end return n", "0");
            assertThat(client.reply()).isEqualTo(":3000000");
            await().atMost(Until.TIMEOUT).until(() -> received.stream().anyMatch(body -> body.contains("EVAL")));
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void the_console_the_metrics_and_the_tools_name_the_version() throws Exception {
        String commit = Versions.BALSA.replaceFirst("^[^+]*", "");
        String version = Files.readString(installed.home().resolve("version")).strip() + commit;
        int port = Ports.free();
        try (Server server = installed.serve(directory, NO_VARIABLES, "--http-port", "" + port)) {
            assertThat(get(port, "/")).contains("<title>");
            assertThat(get(port, "/lib/preact.module.js")).contains("export");
            assertThat(get(port, "/metrics")).contains("version=\"" + version + '"');
            // The console's overview shows the version from this reply.
            assertThat(server.call("BALSA STATUS")).contains(version);
            assertThat(installed.run(NO_VARIABLES, "status", "--addr", server.address()))
                    .contains(version);
        }
        assertThat(installed.run(NO_VARIABLES, "--version")).startsWith("balsa " + version);
        if (Files.exists(Path.of("../../.git"))) {
            assertThat(Versions.BALSA).matches(".*\\+[0-9a-f]{8}(\\.dirty)?");
        }
    }

    @Test
    void a_server_survives_the_rotation_of_its_log() throws Exception {
        Path log = directory.resolve("balsa.log");
        try (Server server = installed.serve(directory, NO_VARIABLES, "--logfile", log.toString())) {
            Files.move(log, directory.resolve("balsa.log.1"));
            assertThat(Tool.run(
                                    "",
                                    List.of(
                                            "sh",
                                            "-c",
                                            "kill -HUP " + server.process().pid()))
                            .status())
                    .isZero();
            await().during(Duration.ofSeconds(2))
                    .atMost(Until.TIMEOUT)
                    .until(() -> server.call("SET a b").equals("+OK"));
            server.process().destroy();
            assertThat(server.process().waitFor()).isZero();
            assertThat(log).isNotEmptyFile();
        }
    }

    @Test
    @Nightly
    void a_local_cluster_gets_its_directives_and_starts_without_a_warning() throws Exception {
        Path log = directory.resolve("up.log");
        int port = Cli.portForUp(3);
        Process up = installed
                .command(
                        NO_VARIABLES,
                        "up",
                        "--dir",
                        directory.resolve("data").toString(),
                        "--port",
                        "" + port,
                        "--",
                        "--maxmemory",
                        "100mb")
                .redirectOutput(log.toFile())
                .start();
        try (Server first = new Server(up, port, log)) {
            await().atMost(Until.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(first.call("CONFIG GET maxmemory"))
                            .as(first.output())
                            .contains("104857600"));
            assertThat(Files.readString(Path.of("/proc/" + up.pid() + "/cmdline")))
                    .as("the flags of the proxy")
                    .contains("/server.flags");
            assertThat(up.descendants())
                    .as("directives may be secrets")
                    .isNotEmpty()
                    .noneMatch(node -> node.info().commandLine().orElse("").contains("100mb"));
            up.destroy();
            assertThat(up.waitFor()).isZero();
            assertThat(first.output()).doesNotContain("incubator");
        }
    }

    @Test
    void the_archives_of_other_versions_are_deleted_without_rm() throws Exception {
        Path stale = Files.createFile(directory.resolve("server-0.0.1.jsa"));
        installed.run(Map.of("CACHE_DIRECTORY", directory.toString()), "--version");
        assertThat(stale).doesNotExist();
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void a_running_redis_is_migrated() throws Exception {
        try (RedisServer redis = RedisServer.start(directory, "--repl-diskless-sync-delay", "0");
                RawClient source = RawClient.connect(redis.port());
                Server target = installed.serve(directory.resolve("target"), NO_VARIABLES)) {
            assertThat(source.call("SET greeting hello")).isEqualTo("+OK");
            String url = "redis://127.0.0.1:" + redis.port();
            Process migration = installed
                    .command(NO_VARIABLES, "migrate", url, "--to", target.address())
                    .redirectOutput(directory.resolve("migrate.log").toFile())
                    .start();
            try {
                await().atMost(Until.TIMEOUT)
                        .until(() -> target.call("GET greeting").equals("$5 hello"));
                await().atMost(Until.TIMEOUT)
                        .untilAsserted(
                                () -> installed.run(NO_VARIABLES, "migrate", "finish", url, "--to", target.address()));
                assertThat(target.call("APPEND greeting !")).isEqualTo(":6");
            } finally {
                migration.destroyForcibly();
            }
        }
    }

    @Test
    void the_rocksdb_log_works_without_a_temporary_directory() throws Exception {
        Map<String, String> environment =
                Map.of("BALSA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + directory.resolve("missing"));
        try (Server server = installed.serve(directory, environment, "--raft-log", "rocksdb")) {
            assertThat(server.call("SET greeting hello")).isEqualTo("+OK");
            assertThat(mappedFiles(server)).contains(installed.home().toRealPath() + "/lib/librocksdbjni.so");
        }
        try (Server server = installed.serve(directory, environment, "--raft-log", "rocksdb")) {
            assertThat(server.call("GET greeting")).isEqualTo("$5 hello");
        }
    }

    @Test
    void a_server_that_does_not_use_rocksdb_does_not_load_it() throws Exception {
        try (Server server = installed.serve(directory, NO_VARIABLES)) {
            assertThat(server.call("SET greeting hello")).isEqualTo("+OK");
            assertThat(server.call("SAVE")).isEqualTo("+OK");
            assertThat(mappedFiles(server)).contains("libjvm.so").doesNotContain("librocksdbjni");
        }
    }

    @Test
    void the_disk_tier_holds_five_times_the_memory_across_a_kill() throws Exception {
        try (Server server = installed.serve(directory, NO_VARIABLES, TIERED)) {
            write(server, 0, TIERED_KEYS / 2);
            assertThat(server.call("BGREWRITEAOF")).startsWith("+");
            write(server, TIERED_KEYS / 2, TIERED_KEYS);
        }
        try (Server server = installed.serve(directory, NO_VARIABLES, TIERED)) {
            verify(server.port());
            assertThat(number(server, "used_memory")).isLessThan(TIERED_MEMORY_BYTES);
            assertThat(number(server, "tier_used_bytes")).isGreaterThan(5 * TIERED_MEMORY_BYTES);
        }
    }

    @Test
    void cold_values_reach_a_redis_replica_and_a_restored_server() throws Exception {
        String backups = directory.resolve("backups").toString();
        Map<String, String> littleMemory =
                Map.of("BALSA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Dbalsa.staging-memory=8000000");
        try (Server source = installed.serve(directory.resolve("source"), NO_VARIABLES, TIERED);
                Server target = installed.serve(directory.resolve("target"), NO_VARIABLES, TIERED)) {
            write(source, 0, TIERED_KEYS / 2);
            assertThat(source.call("CONFIG SET backup-to " + backups)).isEqualTo("+OK");
            write(source, TIERED_KEYS / 2, TIERED_KEYS);
            try (RedisServer redis = RedisServer.start(directory, "--replicaof", "127.0.0.1", "" + source.port());
                    RawClient replica = RawClient.connect(redis.port())) {
                await().atMost(Until.TIMEOUT).until(() -> replica.call("DBSIZE").equals(":" + (TIERED_KEYS + 1)));
                verify(redis.port());
            }
            await().atMost(Until.TIMEOUT).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
                installed.run(littleMemory, "restore", backups, "--into", target.address(), "--replace");
                assertThat(target.call("LLEN queue")).isEqualTo(":" + TIERED_KEYS);
            });
            verify(target.port());
            assertThat(number(target, "used_memory_peak")).isLessThan(3 * TIERED_MEMORY_BYTES);
        }
    }

    private static String value(int number) {
        byte[] bytes = new byte[750];
        new SplittableRandom(number).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static void write(Server server, int from, int to) throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            for (int first = from; first < to; first += PIPELINE) {
                assertThat(client.pipeline(IntStream.range(first, first + PIPELINE)
                                .boxed()
                                .flatMap(i -> Stream.of("SET k" + i + " " + value(i), "RPUSH queue " + value(-i)))
                                .toList()))
                        .noneMatch(reply -> reply.startsWith("-"));
            }
        }
    }

    private static void verify(int port) throws IOException {
        try (RawClient client = new RawClient(port)) {
            for (int first = 0; first < TIERED_KEYS; first += PIPELINE) {
                List<Integer> numbers =
                        IntStream.range(first, first + PIPELINE).boxed().toList();
                assertThat(client.pipeline(numbers.stream()
                                .flatMap(i -> Stream.of("GET k" + i, "LINDEX queue " + i))
                                .toList()))
                        .isEqualTo(numbers.stream()
                                .flatMap(i -> Stream.of("$1000 " + value(i), "$1000 " + value(-i)))
                                .toList());
            }
        }
    }

    private static long number(Server server, String field) throws IOException {
        return Long.parseLong(server.call("INFO everything").replaceFirst("(?s).* " + field + ":(\\d+).*", "$1"));
    }

    private static String mappedFiles(Server server) throws IOException {
        return Files.readString(Path.of("/proc/" + server.process().pid() + "/maps"));
    }
}
