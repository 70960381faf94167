package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Replaces runs of small segments with one segment each. The recovery points stay the same. Stateless. */
final class SegmentMerge {
    private static final long BYTES_MAX = 8 << 20;

    private SegmentMerge() {}

    /** Merges the segments of a directory. An interrupted merge leaves duplicates, which the next one deletes. */
    static void merge(Store store, String directory) throws IOException {
        Map<Segment, Long> sizes = Route.segments(store, directory);
        for (List<Segment> ofWriter : sizes.keySet().stream()
                .collect(Collectors.groupingBy(segment -> segment.to().writer(), TreeMap::new, Collectors.toList()))
                .values()) {
            List<Route.Part> run = new ArrayList<>();
            long bytes = 0;
            for (Segment segment : ofWriter) {
                Route.Part last = run.isEmpty() ? null : run.getLast();
                long size = sizes.getOrDefault(segment, 0L);
                if (last != null && segment.to().number() <= last.to().number()) {
                    run.add(new Route.Part(segment, last.to(), last.to()));
                } else if (last != null
                        && last.segment().dense()
                        && segment.dense()
                        && segment.from().number() <= last.to().number()
                        && bytes + size <= BYTES_MAX) {
                    run.add(new Route.Part(segment, last.to(), segment.to()));
                    bytes += size;
                } else {
                    replace(store, run);
                    run = new ArrayList<>(List.of(Route.Part.whole(segment)));
                    bytes = size;
                }
            }
            replace(store, run);
        }
    }

    private static void replace(Store store, List<Route.Part> run) throws IOException {
        if (run.size() < 2) {
            return;
        }
        Segment merged = new Segment(run.getFirst().from(), run.getLast().to(), true);
        if (!merged.equals(run.getFirst().segment())) {
            store.put(merged.name(), into -> {
                SegmentFile.Writer writer = new SegmentFile.Writer(merged, into);
                Origin.Position end = null;
                for (Route.Part part : run) {
                    end = part.from().equals(part.to()) ? end : SegmentFile.read(store, part, writer);
                }
                writer.end(Objects.requireNonNull(end));
            });
        }
        // The originals stay until the copy has been read back.
        var _ = SegmentFile.read(store, Route.Part.whole(merged), new SegmentFile.Sink() {});
        for (Route.Part part : run) {
            if (!part.segment().equals(merged)) {
                store.delete(part.segment().name());
            }
        }
    }
}
