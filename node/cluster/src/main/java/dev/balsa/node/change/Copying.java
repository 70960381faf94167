package dev.balsa.node.change;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.Units;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.Locale;

/** Estimates the data volume and duration of a change, for plans and progress. Stateless. */
final class Copying {
    /** The default rate limit of slot migration; a snapshot transfer is not much faster. */
    private static final double BYTES_PER_SECOND = 50 << 20;

    private Copying() {}

    static String estimate(long bytes) {
        return String.format(
                Locale.ROOT,
                "about %s would be copied, in %.0f s or more",
                Units.size(bytes),
                Math.ceil((double) bytes / BYTES_PER_SECOND));
    }

    /** Returns the bytes in some of the {@code held} slots of a group, assuming that its keys are spread evenly. */
    static long ofSlots(ClusterReport report, int source, int slots, int held) {
        return report.leads().stream()
                .filter(lead -> lead.group().id() == source)
                .mapToLong(lead -> lead.usedBytes() * slots / Math.max(1, held))
                .sum();
    }

    /** Returns the bytes in the replicas that the placement {@code rows} would add. The rows are in the map's order. */
    static long ofReplicas(ClusterReport report, List<ClusterMap.Group> rows) {
        List<ClusterReport.Lead> leads = report.leads();
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            List<String> before = leads.get(i).group().members();
            long more = rows.get(i).members().stream()
                    .filter(node -> !before.contains(node))
                    .count();
            bytes += more * leads.get(i).usedBytes();
        }
        return bytes;
    }
}
