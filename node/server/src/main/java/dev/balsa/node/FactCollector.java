package dev.balsa.node;

import dev.balsa.node.backup.BackupStatus;
import dev.balsa.node.backup.Times;
import dev.balsa.node.clock.ClockExchange;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.config.Scope;
import dev.balsa.node.controller.ControllerLoop;
import dev.balsa.node.metrics.DatabaseMemory;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.status.DelayFacts;
import dev.balsa.node.status.NodeFacts;
import dev.balsa.node.status.TierFacts;
import dev.balsa.node.tier.TierStatus;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.transport.LinkSecret;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the {@link NodeFacts} of this node without waiting for an event loop. Thread-safe. */
record FactCollector(
        NodeConfig config,
        Settings settings,
        ReplicaRegistry groups,
        LocalReplicas local,
        NodeView.Services services,
        ControllerLoop controllers,
        Tls tls,
        ClockExchange clocks,
        Supplier<Frontend> frontend) {

    /** Longer than an election, during which any operation may fail. */
    private static final long STUCK_MILLIS = 15_000;

    private static final List<String> SAFEGUARDS =
            List.of("requirepass", "backup-to", "backup-every", "backup-log", "backup-retention");

    NodeFacts collect() {
        long now = System.currentTimeMillis();
        BackupStatus backups = services.backups().status();
        long maxMemory = services.memory().maxMemoryBytes();
        TierStatus tier = services.memory().tier().status();
        long capacity = maxMemory == 0 ? 0 : maxMemory + Math.min(tier.maxBytes(), Long.MAX_VALUE - maxMemory);
        List<DatabaseMemory> databases =
                DatabaseMemory.of(settings, groups.stream().map(Replica::stats).toList());
        boolean evicts = canEvict(databases, capacity);
        Instant certificate = tls.validUntil();
        return new NodeFacts(
                config.dir().toFile().getUsableSpace(),
                config.diskReserveBytes(),
                evicts || tier.movesValues() ? 0 : services.memory().limitBytes() - tier.bufferBytes(),
                !evicts && frontend.get().heap().freeBytes() < 0,
                groups.stream().anyMatch(group -> group.backend().isBusy()),
                frontend.get().pause().millisLeft(true, false),
                groups.stream().anyMatch(group -> group.stats().followsSource()),
                !services.dump().view().lastOk()
                        || groups.stream()
                                .anyMatch(group -> !group.saved().view().lastOk()),
                settings.value("backup-to").isEmpty()
                        ? 0
                        : Times.of(settings.value("backup-every")).toMillis(),
                age(now, backups.newestMillis()),
                age(now, backups.logMillis()),
                stuck(),
                age(now, BackgroundFailures.lastMillis()),
                certificate == null ? 0 : certificate.toEpochMilli() - now,
                settings.table().all().stream()
                        .filter(row -> Scope.isClusterWide(row) || SAFEGUARDS.contains(row.name()))
                        .map(Directive::name)
                        .filter(name -> !settings.value(name).equals(config.value(name)))
                        .collect(Collectors.joining(" ")),
                Optional.of(SAFEGUARDS.stream()
                        .filter(name -> !shown(name).isEmpty())
                        .map(name -> name + " " + shown(name))
                        .collect(Collectors.joining("\n"))),
                backups.gap(),
                services.backups().bufferedBytes(),
                String.join("\n", DatabaseMemory.warnings(databases, capacity)),
                clocks.clock().errorMillis(),
                clocks.logLeadMillis(),
                Optional.of(DelayFacts.of(groups.slowness())),
                tier.state() == TierStatus.State.OFF
                        ? Optional.empty()
                        : Optional.of(new TierFacts(
                                tier.state().label(),
                                tier.problem(),
                                tier.usedBytes(),
                                tier.maxBytes(),
                                tier.freeBytes(),
                                tier.diskBytes(),
                                evicts)));
    }

    /** A password has a fingerprint only if the cluster secret can protect that from a dictionary attack. */
    private String shown(String name) {
        String value = settings.value(name);
        if (!name.equals("requirepass") || value.isEmpty()) {
            return value;
        }
        if (frontend.get().users().version() > 0) {
            // The replicated users apply instead.
            return "";
        }
        String secret = config.value("cluster-secret");
        return secret.isEmpty() || secret.equals(config.requirepass())
                ? "set"
                : "fingerprint " + new String(LinkSecret.proof(secret + "\0" + value), 0, 8, StandardCharsets.US_ASCII);
    }

    private String stuck() {
        Stream<String> indexing = groups.stream()
                .filter(group -> group.stats().indexingPaused())
                .map(group -> "indexing in group " + group.id() + " has paused: arena-max-bytes is nearly used up");
        Stream<String> writes = groups.stream()
                .filter(Replica::waitsForSnapshot)
                .map(group -> "writes in group " + group.id() + " wait for a snapshot that retains too much memory");
        return Stream.of(
                        controllers.failingFor(STUCK_MILLIS).stream(),
                        local.failingTasks().stream(),
                        services.psync().refusals().stream(),
                        indexing,
                        writes)
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }

    private static long age(long nowMillis, long thenMillis) {
        return thenMillis <= 0 ? 0 : Math.max(1, nowMillis - thenMillis);
    }

    /** Returns whether eviction can keep the node clear of its limit. */
    private static boolean canEvict(List<DatabaseMemory> databases, long maxMemory) {
        long lasting = databases.stream()
                .filter(database -> !database.canEvict())
                .mapToLong(database -> database.keys().bytes())
                .sum();
        return databases.stream().anyMatch(DatabaseMemory::canEvict)
                && (maxMemory == 0 || lasting < maxMemory / 10 * 9);
    }
}
