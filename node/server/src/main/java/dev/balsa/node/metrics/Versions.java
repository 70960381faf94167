package dev.balsa.node.metrics;

import dev.balsa.proxy.frontend.Frontend;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The versions that this process reports. */
public final class Versions {
    /** The Redis version whose commands and replies are served. Clients select features by it. */
    public static final String REDIS = Frontend.REDIS_VERSION;

    /** The system property in which the launcher passes the version of the package. A checkout has none. */
    public static final String PACKAGE_PROPERTY = "balsa.version";

    /**
     * The version of this package or build with its commit, such as {@code 0.1.0+76dff068}. The suffix
     * {@code .dirty} marks uncommitted changes. A build outside a Git checkout has no commit.
     */
    public static final String BALSA = balsa();

    private Versions() {}

    private static String balsa() {
        try (InputStream in = Versions.class.getResourceAsStream("build.properties")) {
            if (in == null) {
                return System.getProperty(
                        PACKAGE_PROPERTY,
                        Objects.requireNonNullElse(
                                Versions.class.getPackage().getImplementationVersion(), "development"));
            }
            Properties build = new Properties();
            build.load(in);
            return System.getProperty(PACKAGE_PROPERTY, build.getProperty("git.build.version"))
                    + "+" + build.getProperty("git.commit.id.abbrev")
                    + (Boolean.parseBoolean(build.getProperty("git.dirty")) ? ".dirty" : "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
