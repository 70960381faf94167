package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.cli.parts.DirectoryLock;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The directory of {@code balsa up}: {@code lock}, with {@code --tls} certificates in {@code tls}, and for each node
 * {@code nodeN/node.conf}, its data, and {@code nodeN/log}. The configurations are written once and then belong to the
 * user. Holds the lock until it is closed.
 */
final class UpFiles implements AutoCloseable {
    static final String CONFIG = "node.conf";

    /** The total for all nodes. */
    private static final long SNAPSHOT_BYTES_PER_SECOND = 100L << 20;
    /** The default size of a new cluster, which tolerates one failure. */
    private static final int NODES = 3;

    private static final String TLS = "tls";
    private static final Duration CERTIFICATES_VALID = Duration.ofDays(3650);

    private final DirectoryLock lock;
    private UpOptions options;

    private UpFiles(UpOptions options, DirectoryLock lock) {
        this.options = options;
        this.lock = lock;
    }

    /** Locks the directory, creates missing files, and checks that the existing ones match the options. */
    static UpFiles open(UpOptions options) {
        PreflightChecks.directory(options.directory());
        UpFiles files = new UpFiles(options, DirectoryLock.take(options.directory()));
        try {
            files.prepare();
            return files;
        } catch (IOException e) {
            files.close();
            throw new UserError("the directory " + options.directory() + " cannot be used: " + IoErrors.reason(e));
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private void prepare() throws IOException {
        int found = 0;
        while (Files.exists(config(found + 1))) {
            found++;
        }
        if (found == 0 && holdsData()) {
            throw new UserError(config(1) + " is missing, though other nodes have data: copy " + config(2)
                    + " there, and set its node-id to the id in the first cluster-node line");
        }
        if (options.nodes() == UpOptions.AS_BOOTSTRAPPED) {
            options = options.withNodes(found > 0 && holdsData() ? found : NODES);
        }
        if (options.groups() == UpOptions.AS_BOOTSTRAPPED) {
            // One group needs no cross-group transactions, and makes a SET cheapest.
            options = options.withGroups(found > 0 && holdsData() ? groups() : 1);
        }
        if (found == 0 || !holdsData() && (found != options.nodes() || !fits())) {
            // No data exists yet, for example because a port was in use and the user retries with another.
            for (int i = found; i >= 1; i--) {
                Files.delete(config(i));
            }
            bootstrap();
        } else {
            checkFits(found);
        }
    }

    /** Returns the options, with the defaults resolved from the directory. */
    UpOptions options() {
        return options;
    }

    /** Returns whether any node has ever started in this directory. */
    boolean holdsData() {
        return IntStream.rangeClosed(1, UpOptions.NODES_MAX)
                .anyMatch(i -> Files.exists(options.nodeDirectory(i).resolve(NodeIdentity.FILE)));
    }

    private void bootstrap() throws IOException {
        List<String> members = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        String secret = HexFormat.of().formatHex(random);
        PortRange outgoing = PortRange.outgoing();
        for (int i = 1; i <= options.nodes(); i++) {
            ids.add(NodeIdentity.random());
            members.add(
                    line(ids.getLast(), options.plainPort(i), options.clusterPort(i), options.raftPort(i, outgoing)));
        }
        if (options.tls()) {
            makeCertificates();
        }
        // Write node1/node.conf last: a directory without it is incomplete and is bootstrapped again.
        for (int i = options.nodes(); i >= 1; i--) {
            List<String> lines = new ArrayList<>(List.of(
                    "# Node " + i + " of a cluster on this machine. Written once by 'balsa up'; your changes are kept.",
                    "# 'balsa node node.conf' in this directory runs only this node.",
                    "node-id " + ids.get(i - 1),
                    "dir .",
                    "groups " + options.groups(),
                    "cluster-secret " + secret,
                    "# All nodes share one disk, and snapshots must not delay log writes.",
                    "snapshot-bytes-per-second-max " + SNAPSHOT_BYTES_PER_SECOND / options.nodes()));
            lines.addAll(options.tls() ? tlsLines(i) : List.of());
            lines.addAll(members);
            DiskSync.createDirectories(options.nodeDirectory(i));
            writePrivately(config(i), lines);
        }
    }

    private List<String> tlsLines(int i) {
        return List.of(
                "port 0",
                "tls-port " + options.plainPort(i),
                "tls-cluster yes",
                "tls-replication yes",
                "tls-cert-file " + ConfigFile.quote(tlsFile("node.crt")),
                "tls-key-file " + ConfigFile.quote(tlsFile("node.key")),
                "tls-ca-cert-file " + ConfigFile.quote(tlsFile("ca.crt")));
    }

    private String tlsFile(String name) {
        return options.directory().resolve(TLS).resolve(name).toString();
    }

    /**
     * Creates one certificate for all nodes and the proxy, and one for clients, and discards the CA's key. Does nothing
     * if the user has supplied certificates.
     */
    private void makeCertificates() throws IOException {
        Path directory = DiskSync.createDirectories(options.directory().resolve(TLS));
        if (Stream.of("ca.crt", "node.crt", "node.key").allMatch(name -> Files.exists(directory.resolve(name)))) {
            return;
        }
        CertificateAuthority authority = new CertificateAuthority("balsa up", CERTIFICATES_VALID);
        Files.writeString(directory.resolve("ca.crt"), authority.certificate());
        List<String> hosts = new ArrayList<>(List.of("localhost", "127.0.0.1"));
        if (options.bind().matches("[0-9]+(\\.[0-9]+){3}") && !hosts.contains(options.bind())) {
            hosts.add(options.bind());
        }
        authority.issue(directory, "node", hosts);
        authority.issue(directory, "client", List.of());
    }

    /** Returns the TLS options for redis-cli and the tools, followed by a space. */
    String clientOptions() {
        return "--tls --cacert " + tlsFile("ca.crt") + " --cert " + tlsFile("client.crt") + " --key "
                + tlsFile("client.key") + " ";
    }

    /**
     * Writes a configuration that only the owner can read, because it contains the cluster secret. Syncs it before any
     * node writes data, which would be unusable without it.
     */
    private static void writePrivately(Path file, List<String> lines) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.write(file, lines);
        DiskSync.file(file);
        DiskSync.directory(file.resolveSibling("."));
    }

    private void checkFits(int found) throws IOException {
        NodeConfig first = load(1);
        if (options.tls() && !first.tlsCluster()) {
            throw new UserError(options.directory() + " contains a cluster without TLS. Configure TLS in its node.conf"
                    + " files, or create a new cluster with a different --dir.");
        }
        if (port(first) != options.port() && found == options.nodes() && groups() == options.groups()) {
            move();
        }
        int port = port(first);
        if (found < options.nodes() && fits()) {
            grow(found);
            return;
        }
        if (!fits() || found != options.nodes()) {
            throw new UserError(options.directory() + " contains a cluster of " + found + " nodes and " + groups()
                    + " groups on port "
                    + port + ". Resume it with\n  balsa up --nodes " + found + " --groups " + groups()
                    + " --port " + port + " --dir "
                    + options.directory() + "\nor create a new cluster with a different --dir, or delete this"
                    + " directory and its data.");
        }
    }

    private static String line(String id, int port, int clusterPort, int raftPort) {
        return "cluster-node " + id + " 127.0.0.1 " + port + " " + clusterPort + " " + raftPort;
    }

    /**
     * Moves the cluster to other ports. Changes only the lines with the ports that {@link #bootstrap} set. The first
     * node's file is changed last, so that an interrupted move is repeated.
     */
    private void move() throws IOException {
        PortRange outgoing = PortRange.outgoing();
        for (int file = options.nodes(); file >= 1; file--) {
            Map<String, String> changes = new HashMap<>();
            int i = 0;
            for (ClusterMap.Node before : load(file).members()) {
                i++;
                changes.put(
                        line(before.id(), before.port(), before.clusterPort(), before.raftPort()),
                        line(before.id(), options.plainPort(i), options.clusterPort(i), options.raftPort(i, outgoing)));
                changes.put("tls-port " + before.port(), "tls-port " + options.plainPort(i));
            }
            Path next = config(file).resolveSibling(CONFIG + ".next");
            writePrivately(
                    next,
                    Files.readAllLines(config(file)).stream()
                            .map(line -> changes.getOrDefault(line, line))
                            .toList());
            Files.move(next, config(file), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns the number of groups in the nodes' newest saved map or, without one, in the configuration. */
    private int groups() throws IOException {
        ClusterMap newest = ClusterMap.EMPTY;
        for (int i = 1; Files.exists(config(i)); i++) {
            ClusterMap kept = StartMap.kept(options.nodeDirectory(i));
            newest = kept != null && kept.epoch() > newest.epoch() ? kept : newest;
        }
        return newest.groups().isEmpty() ? load(1).groups() : newest.groups().size();
    }

    /** Returns whether the existing cluster matches the options, apart from the number of nodes. */
    private boolean fits() throws IOException {
        NodeConfig first = load(1);
        return !first.members().isEmpty()
                && groups() == options.groups()
                && port(first) == options.port()
                && (!options.tls() || first.tlsCluster());
    }

    /**
     * Adds nodes. Their configurations list all members, so they discover the existing cluster and join it. The last
     * node's file is written first, so that an interrupted run is repeated.
     */
    private void grow(int found) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(config(found)));
        lines.removeIf(line -> line.startsWith("cluster-node ") || line.startsWith("node-id "));
        List<String> members = new ArrayList<>(load(found).members().stream()
                .map(node -> line(node.id(), node.port(), node.clusterPort(), node.raftPort()))
                .toList());
        List<String> ids = new ArrayList<>();
        PortRange outgoing = PortRange.outgoing();
        for (int i = found + 1; i <= options.nodes(); i++) {
            ids.add(NodeIdentity.random());
            members.add(
                    line(ids.getLast(), options.plainPort(i), options.clusterPort(i), options.raftPort(i, outgoing)));
        }
        for (int i = options.nodes(); i > found; i--) {
            int number = i;
            List<String> own = new ArrayList<>(lines);
            own.replaceAll(line -> line.startsWith("tls-port ")
                    ? "tls-port " + options.plainPort(number)
                    : line.replace("# Node " + found + " of", "# Node " + number + " of"));
            own.add("node-id " + ids.get(i - found - 1));
            own.addAll(members);
            DiskSync.createDirectories(options.nodeDirectory(i));
            writePrivately(config(i), own);
        }
    }

    /** Returns the proxy's port. */
    private static int port(NodeConfig first) {
        return first.members().isEmpty() ? 0 : first.members().getFirst().port() - 1;
    }

    private NodeConfig load(int i) {
        return NodeConfig.load(config(i), List.of());
    }

    /** {@code node.conf} of node {@code i}. */
    Path config(int i) {
        return options.nodeDirectory(i).resolve(CONFIG);
    }

    /** Returns the configurations of the nodes, in order. */
    List<NodeConfig> configs() {
        return configs(List.of());
    }

    List<NodeConfig> configs(List<String> overrides) {
        return IntStream.rangeClosed(1, options.nodes())
                .mapToObj(i -> NodeConfig.load(config(i), overrides))
                .toList();
    }

    @Override
    public void close() {
        lock.close();
    }
}
