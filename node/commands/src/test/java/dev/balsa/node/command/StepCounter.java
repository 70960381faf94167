package dev.balsa.node.command;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;

/**
 * Loads a copy of Balsa's classes that counts each branch. The count is the same in every run. It excludes the work of
 * the JDK, such as a copy of memory.
 */
public final class StepCounter extends ClassLoader {
    private static long steps;

    private final ClassFile format = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(getParent()).cached()));

    StepCounter() {
        super(StepCounter.class.getClassLoader());
    }

    public static void step() {
        steps++;
    }

    public static long steps() {
        return steps;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.balsa.") || name.equals(StepCounter.class.getName())) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] counting = format.transformClass(
                    format.parse(in.readAllBytes()), ClassTransform.transformingMethodBodies((code, element) -> {
                        if (element instanceof BranchInstruction) {
                            code.invokestatic(
                                    ClassDesc.of(StepCounter.class.getName()), "step", ConstantDescs.MTD_void);
                        }
                        code.with(element);
                    }));
            return defineClass(name, counting, 0, counting.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
