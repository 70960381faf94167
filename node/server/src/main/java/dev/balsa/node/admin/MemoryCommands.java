package dev.balsa.node.admin;

import dev.balsa.node.metrics.NodeSample;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.metrics.InfoText;
import dev.balsa.proxy.metrics.Jvm;
import java.util.List;
import java.util.function.Supplier;

/** The MEMORY subcommands that concern the node. Immutable. */
record MemoryCommands(Supplier<NodeSample> readings) {
    List<AdminRow> table() {
        return List.of(
                new AdminRow("memory|doctor", this::doctor),
                new AdminRow("memory|stats", this::stats),
                new AdminRow("memory|purge", MemoryCommands::purge),
                new AdminRow(
                        "memory|malloc-stats",
                        call -> call.reply()
                                .verbatim(
                                        "txt",
                                        "Balsa stores keys and values in its own arenas and barely uses malloc; see"
                                                + " MEMORY STATS.\n")),
                new AdminRow("memory|help", MemoryCommands::help));
    }

    // MEMORY DOCTOR
    private void doctor(AdminCall call) {
        NodeSample now = readings.get();
        Jvm jvm = Jvm.now();
        long machine = now.process().machineBytes();
        long used = now.usedBytes();
        long max = now.maxMemoryBytes();
        StringBuilder text = new StringBuilder();
        if (max > 0 && used > max * 9 / 10 && now.setting("maxmemory-policy").equals("noeviction")) {
            text.append("* Keys and values take ")
                    .append(InfoText.human(used))
                    .append(" of maxmemory ")
                    .append(InfoText.human(max))
                    .append(": writes will soon be refused with -OOM. Raise maxmemory, delete keys, or choose a "
                            + "maxmemory-policy that evicts.\n");
        }
        if (max == 0 && used > machine / 2) {
            text.append("* Keys and values take ")
                    .append(InfoText.human(used))
                    .append(" and maxmemory is 0: set it below the machine's ")
                    .append(InfoText.human(machine))
                    .append(".\n");
        }
        long tables = now.sum(GroupStats::heapBytes);
        if (tables > HeapLimits.LASTING_BYTES * 9 / 10) {
            text.append("* The metadata of values takes ")
                    .append(InfoText.human(tables))
                    .append(" of the Java heap: at ")
                    .append(InfoText.human(HeapLimits.LASTING_BYTES))
                    .append(", memory counts as full. Start with a larger -Xmx in BALSA_JAVA_OPTS.\n");
        }
        if (jvm.heapUsedBytes() > jvm.heapMaxBytes() * 9 / 10) {
            text.append("* The Java heap is nearly full (")
                    .append(InfoText.human(jvm.heapUsedBytes()))
                    .append(" of ")
                    .append(InfoText.human(jvm.heapMaxBytes()))
                    .append("): start with a larger -Xmx in BALSA_JAVA_OPTS.\n");
        }
        call.reply()
                .verbatim(
                        "txt",
                        text.isEmpty()
                                ? "No memory problem found: keys and values take " + InfoText.human(used) + ".\n"
                                : "Found:\n" + text);
    }

    // MEMORY STATS
    private void stats(AdminCall call) {
        NodeSample now = readings.get();
        Jvm jvm = Jvm.now();
        long used = now.usedBytes();
        long keys = now.sum(GroupStats::keyCount);
        RespWriter reply = call.reply();
        reply.map(13);
        reply.entry("peak.allocated", now.peakBytes());
        reply.entry("total.allocated", used);
        reply.entry("startup.allocated", 0);
        reply.entry("replication.backlog", 0);
        reply.entry("overhead.total", 0);
        reply.entry("keys.count", keys);
        reply.entry("keys.bytes-per-key", keys == 0 ? 0 : used / keys);
        reply.entry("dataset.bytes", used);
        reply.bulk("dataset.percentage");
        reply.real("100");
        reply.bulk("peak.percentage");
        reply.real(now.peakBytes() == 0 ? "100" : Double.toString(now.peakPercent()));
        reply.entry("allocator.resident", now.process().residentBytes());
        reply.entry("jvm.heap.used", jvm.heapUsedBytes());
        reply.entry("jvm.heap.max", jvm.heapMaxBytes());
    }

    // MEMORY PURGE
    private static void purge(AdminCall call) {
        // The arena is compacted in the background, so only the Java heap has memory to release.
        call.answerFrom(reply -> {
            System.gc();
            reply.ok();
        });
    }

    private static void help(AdminCall call) {
        call.help(
                "MEMORY",
                "DOCTOR",
                "    Return memory problems reports.",
                "MALLOC-STATS",
                "    Return internal statistics report from the memory allocator.",
                "PURGE",
                "    Attempt to purge dirty pages for reclamation by the allocator.",
                "STATS",
                "    Return information about the memory usage of the server.",
                "USAGE <key> [SAMPLES <count>]",
                "    Return memory in bytes used by <key> and its value. Nested values are",
                "    sampled up to <count> times (default: 5, 0 means sample all).");
    }
}
