package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;

import dev.balsa.node.client.RespClient;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A cluster of redis-servers: several masters and a replica of the first. Used by one thread. */
final class RedisCluster implements AutoCloseable {
    private static final int SECONDS = 60;

    private final List<RedisServer> servers = new ArrayList<>();
    private final List<RespClient> clients = new ArrayList<>();
    private final int masters;

    private RedisCluster(int masters) {
        this.masters = masters;
    }

    static RedisCluster start(Path directory, int masters) throws IOException {
        RedisCluster cluster = new RedisCluster(masters);
        try {
            cluster.start(directory);
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void start(Path directory) throws IOException {
        int first = 0;
        for (int i = 0; i <= masters; i++) {
            int bus = Ports.free();
            servers.add(RedisServer.start(
                    Files.createDirectories(directory.resolve("redis" + i)),
                    "--cluster-enabled",
                    "yes",
                    "--cluster-port",
                    "" + bus,
                    "--cluster-node-timeout",
                    "10000",
                    "--repl-diskless-sync-delay",
                    "0"));
            clients.add(connect(port(i)));
            ask(clients.get(i), "CLUSTER", "SET-CONFIG-EPOCH", "" + (i + 1));
            if (i < masters) {
                int last = Slots.COUNT * (i + 1) / masters - 1;
                ask(clients.get(i), "CLUSTER", "ADDSLOTSRANGE", "" + first, "" + last);
                first = last + 1;
            }
            ask(clients.get(0), "CLUSTER", "MEET", "127.0.0.1", "" + port(i), "" + bus);
        }
        RespClient replica = clients.get(masters);
        String id = id(clients.getFirst());
        until(() -> ask(replica, "CLUSTER", "REPLICATE", id).contains("OK"));
        until(() -> ask(replica, "INFO", "replication").contains("master_link_status:up"));
        for (RespClient client : clients) {
            until(() -> ask(client, "CLUSTER", "INFO").contains("cluster_state:ok"));
        }
    }

    private static String id(RespClient server) throws IOException {
        return server.ask("CLUSTER", "MYID").toString().replaceAll(".*([0-9a-f]{40}).*", "$1");
    }

    static void until(Callable<Boolean> condition) {
        Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(condition);
    }

    int port(int server) {
        return servers.get(server).port();
    }

    RespClient client(int server) {
        return clients.get(server);
    }

    /** Swaps the roles of the first master and its replica. */
    void failOver() throws IOException {
        RespClient replica = clients.get(masters);
        String id = id(replica);
        // A master does not vote for a replica that it has not heard of, and Redis does not repeat the failover.
        for (RespClient master : clients.subList(0, masters)) {
            until(() ->
                    ask(master, "CLUSTER", "REPLICAS", id(clients.getFirst())).contains(id));
        }
        until(() -> ask(replica, "CLUSTER", "FAILOVER").contains("OK"));
        until(() -> ask(replica, "ROLE").contains("master"));
    }

    /** Runs the command on the server that owns the key. */
    String run(String... words) throws IOException {
        String reply = "";
        for (RespClient client : clients) {
            reply = ask(client, words);
            if (!reply.startsWith("-MOVED")) {
                return reply;
            }
        }
        return reply;
    }

    @Override
    public void close() {
        clients.forEach(RespClient::close);
        servers.forEach(RedisServer::close);
    }
}
