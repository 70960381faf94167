package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** How much a change would copy and how long that takes, for {@code --dry-run}. Stateless. */
public final class Copying {
    /** Of slots, unless somebody has changed it; a snapshot is not much faster. */
    private static final double BYTES_PER_SECOND = 50 << 20;

    private Copying() {}

    /** In a sentence. */
    public static String estimate(long bytes) {
        return String.format(Locale.ROOT, "about %s would be copied, in %.0f s or more", StatusTable.size(bytes),
                Math.ceil((double) bytes / BYTES_PER_SECOND));
    }

    private static long bytes(ClusterReport.Lead lead) {
        return lead.report() == null ? 0 : lead.report().number("used-bytes");
    }

    /** For slots of a group, if its keys are spread evenly. */
    static long ofSlots(ClusterReport report, int source, BitSet slots) {
        return report.leads().stream().filter(lead -> lead.group().id() == source)
                .mapToLong(lead ->
                        bytes(lead) * slots.cardinality() / Math.max(1, lead.group().slotSet().cardinality()))
                .sum();
    }

    /** For the replicas that nodes would get, if the groups were as these rows have them, in the map's order. */
    public static long ofReplicas(ClusterReport report, List<ClusterMap.Group> rows) {
        List<ClusterReport.Lead> leads = report.leads();
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            List<String> before = leads.get(i).group().members();
            long more = rows.get(i).members().stream().filter(node -> !before.contains(node)).count();
            bytes += more * bytes(leads.get(i));
        }
        return bytes;
    }
}
