package dev.balsa.chaos.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * Samples CPU pressure (Linux PSI), the share of time in which some task waited for a processor. A starved node loses
 * its leaderships, which is a fault of the machine rather than of Balsa. Owned by one thread.
 */
final class Pressure {
    /**
     * The pressure, averaged over ten seconds, from which a node may have stalled for longer than the election timeout.
     */
    private static final double STARVED_PERCENT = 80;

    private static final Path CPU = Path.of("/proc/pressure/cpu");

    private final TreeMap<Instant, Double> percents = new TreeMap<>();

    /** Takes one sample. */
    void tick() {
        try {
            // some avg10=12.34 avg60=...
            String line = Files.readString(CPU);
            int at = line.indexOf("avg10=") + 6;
            percents.put(Instant.now(), Double.parseDouble(line.substring(at, line.indexOf(' ', at))));
        } catch (IOException | RuntimeException unknown) {
            // Not every kernel reports pressure. Without it, no incident is excused.
        }
    }

    /** Returns the first sample at or after the given time, otherwise the last sample, or 0 if there is none. */
    double percent(Instant moment) {
        Map.Entry<Instant, Double> next = percents.ceilingEntry(moment);
        Map.Entry<Instant, Double> seen = next == null ? percents.lastEntry() : next;
        return seen == null ? 0 : seen.getValue();
    }

    boolean starved(Instant moment) {
        return percent(moment) >= STARVED_PERCENT;
    }
}
