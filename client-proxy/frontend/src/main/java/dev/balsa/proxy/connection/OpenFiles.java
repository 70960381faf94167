package dev.balsa.proxy.connection;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many clients the system allows this process, which needs files for more than them: who has run out of files
 * could not go on with its log, nor connect to a node. Stateless.
 */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);
    /** Listeners, log segments, snapshots, and connections to and from other processes of the cluster. */
    private static final int KEPT = 256;

    private OpenFiles() {}

    /** The most that {@code maxclients} may be. */
    public static int clientsMax() {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, filesMax() - KEPT));
    }

    /** What becomes of {@code maxclients} at the start; says so if it is less. */
    public static int clients(int wanted) {
        int max = clientsMax();
        if (wanted > max) {
            LOG.warn("maxclients is {} instead of {}: the system allows this process {} open files (ulimit -n), {} are"
                    + " kept for its own", max, wanted, filesMax(), KEPT);
        }
        return Math.min(wanted, max);
    }

    private static long filesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount() : Long.MAX_VALUE;
    }
}
