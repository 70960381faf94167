package dev.balsa.node.cli;

import picocli.CommandLine.IVersionProvider;

/** The output of {@code balsa --version}. Stateless. */
final class Version implements IVersionProvider {
    /** Returns the version of this build, or {@code development} if it was not built by Maven. */
    static String balsa() {
        return dev.balsa.node.metrics.Versions.BALSA;
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            "balsa " + balsa() + " (serves the commands of Redis " + dev.balsa.node.metrics.Versions.REDIS + ")",
            "java " + Runtime.version() + ", " + System.getProperty("os.name") + " " + System.getProperty("os.arch")
        };
    }
}
