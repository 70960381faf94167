package dev.balsa.node.type.vector;

import java.lang.reflect.InvocationTargetException;

/*
 * A JVM that starts with an incubator module cannot use the linked classes and lambdas of its AOT cache, which doubles
 * the start time. The module is therefore added later, in the way that the JVM adds the module of an agent.
 */
/** Makes the Vector API available on first use. Stateless. */
final class VectorApi {
    private static final String MODULE = "jdk.incubator.vector";

    private VectorApi() {}

    /** Returns whether the API is usable. Without the optimizing compiler, it is far slower than a plain loop. */
    static boolean load() {
        String info = System.getProperty("java.vm.info", "");
        if (info.contains("interpreted") || info.contains("emulated-client")) {
            return false;
        }
        try {
            Class.forName("jdk.internal.module.Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, MODULE);
            return true;
        } catch (IllegalAccessException notAServer) {
            // Only server.flags exports the method.
            return ModuleLayer.boot().findModule(MODULE).isPresent();
        } catch (ClassNotFoundException | NoSuchMethodException | InvocationTargetException e) {
            boolean isPresent = ModuleLayer.boot().findModule(MODULE).isPresent();
            if (!isPresent) {
                System.getLogger(VectorApi.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "vector search runs without SIMD; add --add-modules=" + MODULE + " to BALSA_JAVA_OPTS",
                                e);
            }
            return isPresent;
        }
    }
}
