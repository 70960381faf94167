package dev.balsa.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import dev.balsa.node.Node;
import dev.balsa.node.NodeMain;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.transport.IoTransport;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Integration
class WarmUpTest {
    private static final IoTransport AUTO = IoTransport.named("auto");

    @TempDir
    private Path data;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void linux() {
        Prerequisites.require(Files.isDirectory(Path.of("/proc/self/task")), "Linux");
    }

    @Test
    void leavesNoTraceAndEndsWhenClientsArrive() throws Exception {
        int port = Ports.free();
        NodeConfig config = NodeConfig.load(
                null,
                List.of(
                        "--dir",
                        data.toString(),
                        "--bind",
                        "127.0.0.1",
                        "--port",
                        Integer.toString(port),
                        "--raft-port",
                        Integer.toString(Ports.free())));
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Logger own = (Logger) LoggerFactory.getLogger("dev.balsa");
        Level level = own.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        try (Node node = NodeMain.startGuest(config);
                RespClient client = new RespClient("127.0.0.1", port, 60_000)) {
            client.ask("SET", "real", "1");
            Host host = new Host.OfNode(node);
            long requests = host.requests();
            long failures = BackgroundFailures.count();
            own.setLevel(Level.INFO);
            root.addAppender(log);
            WarmUp warmUp = new WarmUp(host, new ScratchCluster.Shape(3, 1, false, AUTO), scratch);
            FutureTask<Integer> running = new FutureTask<>(() -> {
                warmUp.run();
                return warmUp.commands();
            });
            Thread.ofPlatform().daemon().start(running);
            await().atMost(Duration.ofMinutes(1)).until(() -> warmUp.commands() > 0 || running.isDone());

            assertThat(running).isNotDone();
            assertThat(host.requests()).isEqualTo(requests);
            assertThat(node.state().frontend().stats().applicationConnections()).isOne();
            own.info("a message of the real node");
            while (!running.isDone()) {
                client.ask("GET", "real");
            }

            assertThat(running.get()).isLessThan(WarmUp.COMMANDS_OF_A_CLUSTER);
            assertThat(client.ask("DBSIZE")).isEqualTo(client.ask("EXISTS", "real"));
            assertThat(scratch).isEmptyDirectory();
            assertThat(log.list)
                    .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.INFO))
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .containsExactly("a message of the real node");
            assertThat(BackgroundFailures.count()).isEqualTo(failures);
        } finally {
            root.detachAppender(log);
            own.setLevel(level);
        }
    }

    @Test
    void messagesFromTheThreadsOfScratchGroupsAreWithheld() throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        try (ScratchLogs logs = ScratchLogs.open();
                ScratchCluster cluster = new ScratchCluster(logs)) {
            cluster.start(new ScratchCluster.Shape(1, 1, false, AUTO), scratch, () -> true);
            for (String group : List.of("g0", NodeMain.GUEST_PREFIX + "g0")) {
                ThreadPoolsFactory.runInThread(group, () -> root.error("a closure of {}", group))
                        .get();
            }
        } finally {
            root.detachAppender(log);
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(message -> message.startsWith("a closure"))
                .containsExactly("a closure of g0");
    }

    @Test
    void aScratchClusterRequiresItsPassword() throws Exception {
        try (ScratchCluster cluster = new ScratchCluster(new ScratchLogs())) {
            cluster.start(new ScratchCluster.Shape(1, 1, true, AUTO), scratch, () -> true);
            try (RespClient stranger =
                    new RespClient("127.0.0.1", cluster.clientPorts().getFirst(), 60_000)) {
                assertThatThrownBy(() -> stranger.ask("GET", "key")).hasMessageStartingWith("NOAUTH");
            }
        }
    }

    @Test
    void removesOnlyTheDirectoriesOfEndedProcesses() throws IOException {
        long running = ProcessHandle.current().parent().orElseThrow().pid();
        Path kept = Files.createDirectory(scratch.resolve("balsa-warm-up-" + running + "-1"));
        Path ended = Files.createDirectory(scratch.resolve("balsa-warm-up-" + Integer.MAX_VALUE + "-1"));
        Files.createFile(ended.resolve("log"));
        Path predecessor = ScratchDirectory.create(scratch).path();

        ScratchDirectory.removeAbandoned(scratch);

        assertThat(List.of(kept, ended, predecessor)).filteredOn(Files::exists).containsExactly(kept);
    }
}
