package dev.balsa.raft.jraft;

import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.jraft.lease.LeaseMessage;
import dev.balsa.raft.jraft.lease.Promise;
import dev.balsa.raft.jraft.rpc.LeaseEndpoint;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The lease policy of a process, and its promises, which outlive the replicas that have made them. Thread-safe. */
final class HostLeases implements LeaseEndpoint {
    /** The clock is read last, so that the result is not too early. */
    private static final long PROCESS_START_NANOS =
            -TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getRuntimeMXBean().getUptime()) + System.nanoTime();

    /** The promise of each member in the last host that had it. A node can restart within its process. */
    private static final Map<String, Promise> OF_PROCESS = new ConcurrentHashMap<>();

    private final Function<String, @Nullable JRaftGroup> groups;
    private final Map<String, Promise> promises = new ConcurrentHashMap<>();
    private volatile LeasePolicy policy = LeasePolicy.NONE;

    HostLeases(Function<String, @Nullable JRaftGroup> groups) {
        this.groups = groups;
    }

    LeasePolicy policy() {
        return policy;
    }

    void policy(LeasePolicy next) {
        policy = next;
    }

    Promise promise(String group, String member) {
        return promises.computeIfAbsent(
                group,
                _ -> OF_PROCESS.compute(
                        group + " " + member,
                        (_, before) -> before == null ? new Promise(PROCESS_START_NANOS) : before.afterRestart()));
    }

    @Override
    public LeaseMessage answer(LeaseMessage request) {
        JRaftGroup group = groups.apply(request.group());
        return group == null ? request.refusal() : group.localReads().leases().answer(request);
    }

    @Override
    public boolean acceptsEntries(String name, long term) {
        JRaftGroup group = groups.apply(name);
        // A leader probes before it sends entries, so the replica is normally in the term already.
        return group != null
                && group.writtenTerm() >= term
                && group.localReads().leases().acceptsEntries(term);
    }
}
