package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Kills a node and flips a bit in its log or snapshot. The node must report the damage and refuse to start rather than
 * serve corrupt data.
 */
final class DamagedLog implements Breakage {
    private static final int REFUSAL_MAX_TENTHS = 600;

    private String refusal = "";

    @Override
    public boolean destroys() {
        return true;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException {
        NodeProcess victim = arena.any(random);
        if (victim.isAlive()) {
            victim.kill();
        }
        Path group = victim.group(0);
        List<Path> files;
        try (Stream<Path> all = Files.walk(group)) {
            files = all.filter(Files::isRegularFile)
                    .filter(DamagedLog::holdsData)
                    .sorted()
                    .toList();
        }
        if (files.isEmpty()) {
            throw new FaultMissedException(Victims.names(List.of(victim)) + " has no file to damage");
        }
        Path file = files.get(random.nextInt(files.size()));
        long offset = random.nextLong(Math.max(1, Math.min(Files.size(file), 64 << 10)));
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int before = bytes.read();
            bytes.seek(offset);
            bytes.write(before ^ 1 << random.nextInt(8));
        }
        refusal = Integer.toString(victim.number());
        return Victims.names(List.of(victim)) + ", byte " + offset + " of " + file.getFileName();
    }

    private static boolean holdsData(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(".log") || name.endsWith(".rdb") || name.startsWith("segment");
    }

    /** Follows docs/guides/recover.md: if the node refuses to start, its group's directory is moved away. */
    @Override
    public void heal(Arena arena) throws IOException, InterruptedException {
        arena.startAll();
        if (!refusal.isEmpty()) {
            NodeProcess victim = arena.cluster().node(Integer.parseInt(refusal));
            refusal = "";
            // On a busy machine, the node may take a while to detect the damage.
            for (int i = 0;
                    i < REFUSAL_MAX_TENTHS
                            && victim.isAlive()
                            && TestCluster.applied(victim).isEmpty();
                    i++) {
                arena.rest();
            }
            if (!victim.isAlive()) {
                victim.mayHaveEnded();
                LostData.move(victim, List.of(victim.group(0)));
                victim.start();
            }
        }
    }
}
