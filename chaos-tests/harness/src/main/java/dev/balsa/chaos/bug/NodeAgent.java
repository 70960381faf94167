package dev.balsa.chaos.bug;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/** A Java agent that gives a node a {@link PlantedBug}, {@link Tripwire}s or a {@link DriftingClock}. */
public final class NodeAgent {

    private static final ClassDesc TRIPWIRE = Tripwire.class.describeConstable().orElseThrow();
    private static final ClassDesc DRIFTING =
            DriftingClock.class.describeConstable().orElseThrow();

    private NodeAgent() {}

    /**
     * Returns the JVM options that plant the named bug, or that install {@link Tripwire#AGENT} or
     * {@link DriftingClock#AGENT}.
     *
     * @param directory the directory for the agent's jar
     */
    public static List<String> options(String name, Path directory) throws IOException {
        Path jar = directory.toAbsolutePath().resolve("agent.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(new Attributes.Name("Premain-Class"), NodeAgent.class.getName());
        // The jar holds only a manifest; the classes are on the node's class path.
        try (OutputStream out = Files.newOutputStream(jar)) {
            new JarOutputStream(out, manifest).close();
        }
        return List.of("-javaagent:" + jar + "=" + name);
    }

    /** Called by the JVM before its main method. */
    public static void premain(String name, Instrumentation instrumentation) throws IOException {
        Map<String, byte[]> planted = name.equals(Tripwire.AGENT) || name.equals(DriftingClock.AGENT)
                ? Map.of()
                : PlantedBug.named(PlantedBug.Finder.CHAOS, name).compile();
        System.out.println("*** planted: " + name + " ***");
        instrumentation.addTransformer(new ClassFileTransformer() {
            @Override
            public byte @Nullable [] transform(
                    @Nullable ClassLoader loader,
                    String type,
                    @Nullable Class<?> before,
                    @Nullable ProtectionDomain domain,
                    byte[] bytes) {
                // Examining a class of the JDK could load that same class.
                if (!type.startsWith("dev/balsa/") || type.startsWith("dev/balsa/chaos/")) {
                    return null;
                }
                if (name.equals(Tripwire.AGENT)) {
                    return type.startsWith("dev/balsa/node/") || type.startsWith("dev/balsa/proxy/")
                            ? withTripwires(type, bytes)
                            : null;
                }
                if (name.equals(DriftingClock.AGENT) && type.equals("dev/balsa/raft/jraft/JRaftLocalReads")) {
                    return rewrite(bytes, ClassTransform.transformingMethodBodies(NodeAgent::drift));
                }
                return planted.get(type.replace('/', '.'));
            }
        });
    }

    private static byte @Nullable [] withTripwires(String type, byte[] bytes) {
        byte[] changed = null;
        for (Tripwire.Step step : Tripwire.Step.values()) {
            if (step.type.equals(type)) {
                changed = rewrite(
                        changed == null ? bytes : changed,
                        first(
                                step.method,
                                code -> code.loadConstant(step.name())
                                        .invokestatic(
                                                TRIPWIRE,
                                                "pass",
                                                MethodTypeDesc.ofDescriptor("(Ljava/lang/String;)V"))));
            }
        }
        return changed;
    }

    private static byte[] rewrite(byte[] bytes, ClassTransform change) {
        ClassFile format = ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG);
        return format.transformClass(format.parse(bytes), change);
    }

    /** Inserts instructions at the start of the named method. */
    private static ClassTransform first(String name, Consumer<CodeBuilder> instructions) {
        return ClassTransform.transformingMethodBodies(
                method -> method.methodName().equalsString(name), new CodeTransform() {
                    @Override
                    public void atStart(CodeBuilder code) {
                        instructions.accept(code);
                    }

                    @Override
                    public void accept(CodeBuilder code, CodeElement element) {
                        code.with(element);
                    }
                });
    }

    private static void drift(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call && call.owner().name().equalsString("java/lang/System")) {
            code.invokestatic(DRIFTING, call.name().stringValue(), call.typeSymbol());
        } else {
            code.with(element);
        }
    }
}
