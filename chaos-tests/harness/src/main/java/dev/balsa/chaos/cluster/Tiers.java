package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The disk tiers of a local cluster. Each is on a file system of its own if the machine permits that. Owned by one
 * thread.
 */
public final class Tiers implements AutoCloseable {
    /** The directives of all nodes. The filler of the harness exceeds this memory. */
    public static final List<String> DIRECTIVES = List.of("maxmemory 16mb", "tier-max-bytes 1gb");

    /** Those of the nodes 1, 2 and 3. The default leaves the small values of most workloads in memory. */
    private static final List<String> PLACEMENTS = List.of("all", "coldest", "random");

    private static final int DISK_MEBIBYTES = 2 << 10;

    private final Path parent;
    private final List<BlockDisk> disks = new ArrayList<>();

    /** @param parent the directory that receives one directory for each node */
    public Tiers(Path parent) {
        this.parent = parent.toAbsolutePath();
    }

    /**
     * Gives each node its directory and its placement, before its first start.
     *
     * @param images the directory for the images of the file systems
     */
    public void prepare(List<NodeProcess> nodes, Path images) throws IOException {
        boolean mounts = BlockDisk.available();
        for (NodeProcess node : nodes) {
            Path directory = Files.createDirectories(files(node).directory());
            if (mounts) {
                disks.add(BlockDisk.mount(images.resolve("tier-disk" + node.number()), directory, DISK_MEBIBYTES));
            }
            node.configure(
                    "tier-dir " + directory,
                    "tier-placement " + PLACEMENTS.get((node.number() - 1) % PLACEMENTS.size()));
        }
    }

    public TierFiles files(NodeProcess node) {
        return new TierFiles(parent.resolve("tier" + node.number()));
    }

    /** Returns the disks in node order; none if they are unavailable. */
    public List<BlockDisk> disks() {
        return disks;
    }

    @Override
    public void close() throws IOException {
        while (!disks.isEmpty()) {
            disks.removeLast().close();
        }
    }
}
