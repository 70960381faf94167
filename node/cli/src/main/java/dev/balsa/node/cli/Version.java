package dev.balsa.node.cli;

import dev.balsa.node.metrics.Versions;
import picocli.CommandLine.IVersionProvider;

/** The output of {@code balsa --version}. Stateless. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {
            "balsa " + Versions.BALSA + " (serves the commands of Redis " + Versions.REDIS + ")",
            "java " + Runtime.version() + ", " + System.getProperty("os.name") + " " + System.getProperty("os.arch")
        };
    }
}
