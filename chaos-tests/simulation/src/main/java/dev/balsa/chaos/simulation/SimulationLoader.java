package dev.balsa.chaos.simulation;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/** Loads Balsa, JRaft and Disruptor a second time, {@linkplain Rewriter rewritten} for the simulation. */
final class SimulationLoader extends ClassLoader {
    static final String JVM_FLAGS = "chaos-tests/simulation/jvm.flags";

    private static final String PACKAGE = SimulationLoader.class.getPackageName();
    private static final List<String> REWRITTEN =
            List.of("dev.balsa.", "com.alipay.sofa.jraft.", "com.lmax.disruptor.");

    private final Rewriter rewriter = new Rewriter(getParent());
    private final Overlay overlay;

    /** Changes classes before they are rewritten, to plant a bug or to measure coverage. */
    @FunctionalInterface
    interface Overlay {
        Overlay NONE = (_, original) -> original;

        byte[] apply(String className, byte[] original) throws IOException;
    }

    private SimulationLoader(Overlay overlay) {
        super("simulation", SimulationLoader.class.getClassLoader());
        this.overlay = overlay;
        setPackageAssertionStatus("dev.balsa", true);
    }

    /** @param scratch an existing directory for the files of the nodes */
    static Simulator load(Overlay overlay, Path scratch) {
        if (System.identityHashCode(overlay) != System.identityHashCode(scratch)) {
            throw new IllegalStateException("the simulation needs the JVM options in " + JVM_FLAGS);
        }
        try {
            return new SimulationLoader(overlay)
                    .loadClass(PACKAGE + ".trial.TrialSimulator")
                    .asSubclass(Simulator.class)
                    .getConstructor(Path.class)
                    .newInstance(scratch);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load the simulation", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (REWRITTEN.stream().noneMatch(name::startsWith)
                || name.substring(0, name.lastIndexOf('.')).equals(PACKAGE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            byte[] bytes = bytes(name);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private byte[] bytes(String name) throws IOException {
        return Substitutions.isModel(name) ? read(name) : rewriter.rewrite(overlay.apply(name, read(name)));
    }

    private byte[] read(String name) throws IOException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new FileNotFoundException(name);
            }
            return in.readAllBytes();
        }
    }
}
