package dev.balsa.node.replica;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/**
 * Reloads the product's classes and instruments the commands for fault injection: a call to {@link Faults#pass} is
 * inserted before each call to another class. The product itself needs no hooks.
 */
final class FaultyCode extends ClassLoader {
    private static final String OURS = "dev.balsa.";
    private static final String COMMANDS = "dev.balsa.node.command.";
    /** Not instrumented: the classes that run commands, and code that each replica compiles on first use. */
    private static final List<String> SOUND = List.of(
            "Call",
            "Execution",
            "FailedCommandRepair",
            "ReadyKeys",
            "SessionTracker",
            "CommandSlots",
            "Lookahead",
            "CommandTable",
            "Scripting",
            "ScriptGlobals",
            "CompiledScript",
            "FunctionIndex",
            "FunctionCommands",
            "RedisLibrary",
            "EntryApplier",
            "UserRights");

    private static final ClassDesc FAULTS = ClassDesc.of(Faults.class.getName());

    private final ClassLoader real;
    private final ClassFile classFile;

    FaultyCode(ClassLoader real) {
        super(real);
        this.real = real;
        classFile = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(real).cached()));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = real.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            byte[] code = fails(name) ? faulty(bytes) : bytes;
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static boolean fails(String name) {
        String simple = name.substring(name.lastIndexOf('.') + 1).split("\\$", 2)[0];
        return name.startsWith(COMMANDS) && !SOUND.contains(simple) && !simple.startsWith("Random");
    }

    private byte[] faulty(byte[] bytes) {
        CodeTransform code = (builder, element) -> {
            boolean calls = element instanceof InvokeInstruction call
                    && call.owner().asInternalName().startsWith("dev/balsa/")
                    && !call.name().equalsString("<init>");
            if (calls) {
                builder.invokestatic(FAULTS, "pass", MethodTypeDesc.ofDescriptor("()V"));
            }
            builder.with(element);
        };
        ClassTransform methods = ClassTransform.transformingMethodBodies(
                method -> !method.methodName().equalsString("<clinit>"), code);
        return classFile.transformClass(classFile.parse(bytes), methods);
    }
}
