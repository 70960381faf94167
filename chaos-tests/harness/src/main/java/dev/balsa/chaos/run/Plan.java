package dev.balsa.chaos.run;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.nemesis.Fault;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run. Immutable.
 *
 * @param groups the number of Raft groups
 * @param seconds how long clients run while faults are injected
 * @param workloads the names of the workloads
 * @param everyFault whether the run continues past {@code seconds} until each fault has been injected
 * @param backupPoints the number of recovery points of a continuous backup to check; 0 disables the backup
 * @param clients the number of clients per workload
 * @param rate the maximum operations per second of each client
 * @param mebibytesMax the maximum size of a value in the workload {@code large}
 * @param seed the seed of all random choices
 * @param bug the bug to plant in the nodes; empty for none
 * @param out the directory for histories and the report; the cluster's own files are removed at the end
 * @param directives additional lines of every node's configuration
 * @param tier whether the nodes have the disk tier and little memory, which a filler exceeds
 * @param travel if not null, the run is a journey, which resizes the cluster and chooses its own faults
 * @param given an existing cluster; if null, one is started on this machine
 */
public record Plan(
        int nodes,
        int groups,
        int seconds,
        List<String> workloads,
        List<Fault> faults,
        boolean everyFault,
        int backupPoints,
        int clients,
        int rate,
        int mebibytesMax,
        long seed,
        String bug,
        Path out,
        List<String> directives,
        boolean tier,
        @Nullable Travel travel,
        @Nullable Given given) {
    /**
     * The parameters of a journey.
     *
     * @param from the launcher of the release that the nodes start with; null for this build
     */
    public record Travel(@Nullable Path from) {
        private String options() {
            return " --journey" + (from == null ? "" : " --from " + from);
        }
    }

    /**
     * An existing cluster.
     *
     * @param ports the addresses of its nodes, starting with node 1
     * @param control the program that injects and heals faults; see {@link dev.balsa.chaos.cluster.ControlScript}
     */
    public record Given(List<NodeProcess.Ports> ports, Path control) {
        public Given {
            ports = List.copyOf(ports);
        }

        private String options() {
            return " --hosts "
                    + String.join(
                            ",",
                            ports.stream()
                                    .map(port -> port.host() + ":" + port.plain() + ":" + port.cluster())
                                    .toList())
                    + " --control " + control;
        }
    }

    public Plan {
        workloads = List.copyOf(workloads);
        faults = List.copyOf(faults);
        directives = List.copyOf(directives);
    }

    /** Returns whether clocks may be skewed, in which case the expiry times of keys and locks cannot be checked. */
    public boolean bendsTime() {
        return faults.stream().anyMatch(Fault::bendsTime);
    }

    /** Returns the command that repeats this run. */
    public String command() {
        return "./balsa chaos" + (given == null ? " --nodes " + nodes + " --groups " + groups : given.options())
                + " --time " + seconds + "s --workload " + String.join(",", workloads)
                + (travel != null
                        ? travel.options()
                        : " --faults "
                                + (faults.isEmpty()
                                        ? "none"
                                        : String.join(
                                                ",",
                                                faults.stream().map(Fault::name).toList())))
                + (tier ? " --tier" : "") + (everyFault ? " --every-fault" : "")
                + (backupPoints == 0 ? "" : " --backup-points " + backupPoints)
                + " --clients " + clients + " --rate " + rate
                + (workloads.contains("large") ? " --value-max " + mebibytesMax : "")
                + (bug.isEmpty() ? "" : " --bug " + bug)
                + String.join(
                        "",
                        directives.stream().map(line -> " --set '" + line + "'").toList())
                + " --seed " + seed;
    }
}
