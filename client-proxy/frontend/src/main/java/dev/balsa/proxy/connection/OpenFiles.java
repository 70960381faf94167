package dev.balsa.proxy.connection;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of clients according to the open file limit. A process that runs out of file descriptors can
 * neither write its log nor connect to a node. Stateless.
 */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);
    /** Descriptors reserved for listeners, log segments, snapshots and links within the cluster. */
    private static final int KEPT = 256;

    private OpenFiles() {}

    /** The upper limit of {@code maxclients}. */
    public static int clientsMax() {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, filesMax() - KEPT));
    }

    /** Returns the effective {@code maxclients} at startup, and logs a warning if it had to be reduced. */
    public static int clients(int wanted) {
        int max = clientsMax();
        if (wanted > max) {
            LOG.warn(
                    "maxclients is {} instead of {}: the open file limit is {} (ulimit -n), of which {} are reserved"
                            + " for internal use",
                    max,
                    wanted,
                    filesMax(),
                    KEPT);
        }
        return Math.min(wanted, max);
    }

    private static long filesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
