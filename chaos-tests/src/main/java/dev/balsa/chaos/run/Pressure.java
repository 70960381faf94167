package dev.balsa.chaos.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much of the time something on this machine waited for a processor, as Linux counts it. A node that gets none
 * loses what it leads, and that is nobody's fault but the machine's. Owned by one thread.
 */
final class Pressure {
    /** Of the last ten seconds; from there on a node may have stood still for longer than an election takes. */
    private static final double STARVED_PERCENT = 80;
    private static final Path CPU = Path.of("/proc/pressure/cpu");

    private final TreeMap<Instant, Double> percents = new TreeMap<>();

    /** Looks once. */
    void tick() {
        try {
            // some avg10=12.34 avg60=...
            String line = Files.readString(CPU);
            int at = line.indexOf("avg10=") + 6;
            percents.put(Instant.now(), Double.parseDouble(line.substring(at, line.indexOf(' ', at))));
        } catch (IOException | RuntimeException unknown) {
            // Not every machine counts it: then nothing is excused.
        }
    }

    /** As it was next after a moment; 0 = nobody knows. */
    double percent(Instant moment) {
        Map.Entry<Instant, Double> next = percents.ceilingEntry(moment);
        Map.Entry<Instant, Double> seen = next == null ? percents.lastEntry() : next;
        return seen == null ? 0 : seen.getValue();
    }

    boolean starved(Instant moment) {
        return percent(moment) >= STARVED_PERCENT;
    }
}
