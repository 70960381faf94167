package dev.balsa.chaos.simulation;

import dev.balsa.node.NodeMain;
import dev.balsa.node.controller.ControllerLoop;
import dev.balsa.node.replica.Replica;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.recovery.SessionRecovery;
import dev.balsa.raft.jraft.lease.Leases;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.SessionInfoStore;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;

/** Measures with JaCoCo which branches of the coordination code the simulation takes. */
final class BranchCoverage implements SimulationLoader.Overlay {
    /** The packages that coordinate processes, and the classes that do so in other packages. */
    private static final List<String> SCOPE = List.of(
            "node.cluster",
            "node.controller",
            "node.controller.balance",
            "node.replica",
            "node.reshard",
            "proxy.crossgroup",
            "proxy.pubsub",
            "proxy.recovery",
            "proxy.route",
            "proxy.twophase",
            "proxy.upstream",
            "raft.jraft.lease",
            "node.LedGroup",
            "node.LocalReplicas",
            "node.membership.MembershipReconciler",
            "node.NodeClusterView",
            "node.RemoteGroups",
            "node.psync.ConsistentCuts",
            "node.psync.WriteHold",
            "proxy.LeaderVotes",
            "proxy.Topology",
            "raft.jraft.DesiredMembers",
            "raft.jraft.ReadIndexQuorum",
            "raft.jraft.ReadIndexRounds");

    /** Separates the arguments of two runs, and their output. */
    static final String THEN = "--then";

    private static final int LISTED_CLASSES = 40;

    private final RuntimeData data = new RuntimeData();
    private final LoggerRuntime runtime = new LoggerRuntime();

    BranchCoverage() throws Exception {
        runtime.startup(data);
    }

    /** Runs {@code balsa simulate} with each list of arguments, and then prints the coverage of all runs. */
    public static void main(String[] arguments) throws Exception {
        BranchCoverage coverage = new BranchCoverage();
        int status = coverage.simulate(List.of(arguments));
        Collection<IClassCoverage> classes = coverage.classes();
        classes.stream()
                .sorted(Comparator.comparingInt(type -> -type.getBranchCounter().getMissedCount()))
                .limit(LISTED_CLASSES)
                .forEach(type -> System.out.printf(
                        "missed %d of %d branches in %s%n",
                        type.getBranchCounter().getMissedCount(),
                        type.getBranchCounter().getTotalCount(),
                        type.getName()));
        int covered = 0;
        int total = 0;
        for (IClassCoverage type : classes) {
            covered += type.getBranchCounter().getCoveredCount();
            total += type.getBranchCounter().getTotalCount();
        }
        System.out.println("covered " + covered + " of " + total + " branches");
        System.exit(status);
    }

    private int simulate(List<String> arguments) throws InterruptedException, ExecutionException {
        int end = arguments.contains(THEN) ? arguments.indexOf(THEN) : arguments.size();
        int status = new SimulateCommand(this).execute(arguments.subList(0, end).toArray(String[]::new));
        if (status != 0 || end == arguments.size()) {
            return status;
        }
        System.out.println(THEN);
        return simulate(arguments.subList(end + 1, arguments.size()));
    }

    private static boolean isInScope(String className) {
        String name = className.replaceFirst("^dev\\.balsa\\.", "").replaceFirst("\\$.*", "");
        return SCOPE.contains(name) || SCOPE.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
    }

    @Override
    public byte[] apply(String className, byte[] original) throws IOException {
        return isInScope(className) ? new Instrumenter(runtime).instrument(original, className) : original;
    }

    /** Returns the coverage of every class in the scope, also of those that were never loaded. */
    Collection<IClassCoverage> classes() throws IOException, URISyntaxException {
        ExecutionDataStore executed = new ExecutionDataStore();
        data.collect(executed, new SessionInfoStore(), false);
        CoverageBuilder coverage = new CoverageBuilder();
        Set<Path> locations = new TreeSet<>();
        for (Class<?> inModule : List.of(
                NodeMain.class,
                ControllerLoop.class,
                Replica.class,
                Proxy.class,
                SessionRecovery.class,
                Leases.class)) {
            locations.add(Path.of(
                    inModule.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
        for (Path location : locations) {
            new Analyzer(executed, type -> {
                        if (isInScope(type.getName().replace('/', '.'))) {
                            coverage.visitCoverage(type);
                        }
                    })
                    .analyzeAll(location.toFile());
        }
        return coverage.getClasses();
    }
}
