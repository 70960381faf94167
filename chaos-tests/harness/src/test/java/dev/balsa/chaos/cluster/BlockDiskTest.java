package dev.balsa.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class BlockDiskTest {
    @Test
    void freed_space_stays_free_after_a_power_failure(@TempDir Path directory) throws IOException {
        Prerequisites.require(BlockDisk.available(), "root, to mount a loop device");
        Path mountPoint = directory.resolve("disk");
        try (BlockDisk disk = BlockDisk.mount(directory.resolve("disk.img"), mountPoint, 32)) {
            long usable = Files.getFileStore(mountPoint).getUsableSpace();
            disk.fill();
            disk.sync();

            disk.free();
            disk.losePower();

            assertThat(Files.getFileStore(mountPoint).getUsableSpace()).isEqualTo(usable);
        }
    }
}
