package dev.balsa.node.metrics;

import dev.balsa.node.tier.TierStatus;
import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.Metric;
import java.util.List;

/** The metrics of the disk tier, which form the INFO section {@code tier}. Stateless. */
final class TierTable {
    static final List<Metric<TierStatus>> ALL = List.of(
            field("state").text(tier -> tier.state().label()),
            Metric.gauges(
                    "balsa_tier_state",
                    "Always 1; the label gives the state of the disk tier: off, opening, ok, draining, full, stalled"
                            + " or failed.",
                    (tier, text) -> text.sample(1, "state", tier.state().label())),
            field("problem").text(tier -> tier.problem().replaceAll("\\s+", " ")),
            field("max_bytes")
                    .number(TierStatus::maxBytes)
                    .gauge("balsa_tier_max_bytes", "Limit of the disk tier (tier-max-bytes); 0 if it is disabled."),
            field("used_bytes")
                    .number(TierStatus::usedBytes)
                    .gauge("balsa_tier_used_bytes", "Memory that the values in the disk tier would take, in bytes."),
            field("disk_bytes")
                    .number(TierStatus::diskBytes)
                    .gauge("balsa_tier_disk_bytes", "Size of the files of the disk tier in bytes."),
            field("buffer_bytes")
                    .number(TierStatus::bufferBytes)
                    .gauge(
                            "balsa_tier_buffer_bytes",
                            "Part of maxmemory that is reserved for the buffers of the disk tier, in bytes."),
            field("keys")
                    .number(TierStatus::keys)
                    .gauge("balsa_tier_keys", "Number of keys whose whole value is in the disk tier."),
            field("parts")
                    .number(TierStatus::parts)
                    .gauge("balsa_tier_parts", "Number of parts of lists and streams in the disk tier."),
            field("reads")
                    .number(TierStatus::reads)
                    .counter("balsa_tier_reads_total", "Number of records read from the disk tier for commands."),
            field("blocking_reads")
                    .number(TierStatus::blockingReads)
                    .counter(
                            "balsa_tier_blocking_reads_total",
                            "Number of reads from the disk tier for which an event loop has waited."),
            field("writes")
                    .number(TierStatus::writes)
                    .counter("balsa_tier_writes_total", "Number of records written to the disk tier."),
            field("delayed_writes")
                    .number(TierStatus::delayedWrites)
                    .counter(
                            "balsa_tier_delayed_writes_total",
                            "Number of writes that have waited until values had moved to the disk tier."));

    private TierTable() {}

    private static InfoName<TierStatus> field(String name) {
        return new InfoName<>("Tier", "tier_" + name);
    }
}
