package dev.balsa.chaos.simulation;

import io.netty.util.concurrent.EventExecutor;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.Superclass;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies the {@link Substitutions} to the bytecode of a class, and adds the counters of {@link RareState}. */
final class Rewriter {
    private static final MethodTypeDesc TAKES_OBJECT =
            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object);
    private static final String GLOBAL_EXECUTOR = "io/netty/util/concurrent/GlobalEventExecutor";

    private final ClassFile files;

    /** @param source has the original classes */
    Rewriter(ClassLoader source) {
        files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.defaultResolver()
                .orElse(ClassHierarchyResolver.ofResourceParsing(source))
                .cached(ConcurrentHashMap::new)));
    }

    byte[] rewrite(byte[] original) {
        ClassModel model = files.parse(original);
        String owner = model.thisClass().asInternalName();
        return files.transformClass(model, (out, element) -> {
            if (element instanceof MethodModel method && method.code().isPresent()) {
                rewrite(out, owner, method);
            } else if (element instanceof Superclass parent) {
                out.withSuperclass(Substitutions.type(parent.superclassEntry().asSymbol()));
            } else {
                out.with(element);
            }
        });
    }

    private static void rewrite(ClassBuilder out, String owner, MethodModel method) {
        String name = method.methodName().stringValue();
        int flags = method.flags().flagsMask() & ~ClassFile.ACC_SYNCHRONIZED;
        CodeModel body = method.code().orElseThrow();
        if (Substitutions.isOmitted(owner + "." + name)) {
            MethodTypeDesc type = method.methodTypeSymbol();
            out.withMethodBody(name, type, flags, code -> {
                CodeBuilder _ = type.returnType().isPrimitive()
                        ? code.return_()
                        : code.aconst_null().areturn();
            });
        } else if (name.equals(ConstantDescs.CLASS_INIT_NAME)) {
            if (body.elementStream().anyMatch(LocalStatics::isAccess)) {
                out.withMethodBody(
                        LocalStatics.INITIALIZER,
                        ConstantDescs.MTD_void,
                        ClassFile.ACC_STATIC | ClassFile.ACC_PRIVATE,
                        code -> code.transform(body, initializer().andThen(LocalStatics::copy)));
            }
            transform(out, method, flags, initializer());
        } else if (method.flags().has(AccessFlag.SYNCHRONIZED)
                || !RareState.in(owner, name).isEmpty()
                || Substitutions.probe(owner + "." + name) != null
                || Substitutions.hasGuardedLoops(owner)
                || body.elementStream().anyMatch(Rewriter::isSubstituted)) {
            CodeTransform transform = probing(owner, method)
                    .andThen(Substitutions.hasGuardedLoops(owner) ? guardingLoops() : CodeTransform.ACCEPT_ALL)
                    .andThen(counting(RareState.in(owner, name)))
                    .andThen(Rewriter::substitute)
                    .andThen(LocalStatics::redirect);
            transform(
                    out,
                    method,
                    flags,
                    method.flags().has(AccessFlag.SYNCHRONIZED)
                            ? transform.andThen(locking(owner, method))
                            : transform);
        } else {
            out.with(method);
        }
    }

    private static void transform(ClassBuilder out, MethodModel method, int flags, CodeTransform transform) {
        out.transformMethod(method, (rewritten, element) -> {
            switch (element) {
                case CodeModel body -> rewritten.transformCode(body, transform);
                case AccessFlags _ -> rewritten.withFlags(flags);
                default -> rewritten.with(element);
            }
        });
    }

    private static CodeTransform initializer() {
        return ((CodeTransform) Rewriter::substitute)
                .andThen(new Around(
                        code -> code.invokestatic(Substitutions.FIBER, "beginInitializer", ConstantDescs.MTD_void),
                        code -> code.invokestatic(Substitutions.FIBER, "endInitializer", ConstantDescs.MTD_void)));
    }

    private static CodeTransform locking(String owner, MethodModel method) {
        Consumer<CodeBuilder> monitor = method.flags().has(AccessFlag.STATIC)
                ? code -> code.loadConstant(ClassDesc.ofInternalName(owner))
                : code -> code.aload(0);
        return new Around(
                monitor.andThen(code -> code.invokestatic(Substitutions.MONITORS, "enter", TAKES_OBJECT)),
                monitor.andThen(code -> code.invokestatic(Substitutions.MONITORS, "exit", TAKES_OBJECT)));
    }

    private static CodeTransform guardingLoops() {
        List<Label> passed = new ArrayList<>();
        return (code, element) -> {
            if (element instanceof LabelTarget target) {
                passed.add(target.label());
            } else if (element instanceof BranchInstruction branch && passed.contains(branch.target())) {
                code.invokestatic(Substitutions.FIBER, "loop", ConstantDescs.MTD_void);
            }
            code.with(element);
        };
    }

    private static CodeTransform probing(String owner, MethodModel method) {
        String name = method.methodName().stringValue();
        ClassDesc probe = Substitutions.probe(owner + "." + name);
        return new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                if (Substitutions.FIBER.equals(probe)) {
                    code.invokestatic(probe, "spin", ConstantDescs.MTD_void);
                } else if (probe != null) {
                    MethodTypeDesc type = method.methodTypeSymbol();
                    code.aload(0);
                    for (int i = 0; i < type.parameterCount(); i++) {
                        code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
                    }
                    code.invokestatic(
                            probe,
                            name,
                            type.insertParameterTypes(0, ConstantDescs.CD_Object)
                                    .changeReturnType(ConstantDescs.CD_void));
                }
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                code.with(element);
            }
        };
    }

    private static boolean isSubstituted(CodeElement element) {
        return switch (element) {
            case MonitorInstruction _ -> true;
            case FieldInstruction field ->
                field.owner().asInternalName().equals(GLOBAL_EXECUTOR) || LocalStatics.isAccess(field);
            case InvokeInstruction call ->
                Substitutions.substitute(nameOf(call)) != null
                        || Substitutions.isUnordered(nameOf(call))
                        || isOfReplacedClass(call);
            case InvokeDynamicInstruction lambda ->
                lambda.bootstrapArgs().stream()
                        .anyMatch(argument -> !substitute(argument).equals(argument));
            default -> false;
        };
    }

    /** Returns whether a call is that of a constructor or of a superclass, which a model has replaced. */
    private static boolean isOfReplacedClass(InvokeInstruction call) {
        return call.opcode() == Opcode.INVOKESPECIAL
                && !Substitutions.type(call.owner().asSymbol())
                        .equals(call.owner().asSymbol());
    }

    private static String nameOf(InvokeInstruction call) {
        return call.owner().asInternalName() + "." + call.name().stringValue();
    }

    private static void substitute(CodeBuilder code, CodeElement element) {
        switch (element) {
            case MonitorInstruction monitor ->
                code.invokestatic(
                        Substitutions.MONITORS,
                        monitor.opcode() == Opcode.MONITORENTER ? "enter" : "exit",
                        TAKES_OBJECT);
            case NewObjectInstruction object ->
                code.new_(Substitutions.type(object.className().asSymbol()));
            case FieldInstruction field
            when field.owner().asInternalName().equals(GLOBAL_EXECUTOR) ->
                code.invokestatic(
                        Substitutions.THREADS,
                        "globalEventExecutor",
                        MethodTypeDesc.of(ClassDesc.of(EventExecutor.class.getName())));
            case InvokeInstruction call -> substitute(code, call);
            case InvokeDynamicInstruction lambda ->
                code.invokedynamic(DynamicCallSiteDesc.of(
                        lambda.bootstrapMethod(),
                        lambda.name().stringValue(),
                        lambda.typeSymbol(),
                        lambda.bootstrapArgs().stream()
                                .map(Rewriter::substitute)
                                .toArray(ConstantDesc[]::new)));
            default -> code.with(element);
        }
    }

    private static void substitute(CodeBuilder code, InvokeInstruction call) {
        String method = nameOf(call);
        MethodTypeDesc type = call.typeSymbol();
        ClassDesc substitute = Substitutions.substitute(method);
        if (substitute != null && call.opcode() != Opcode.INVOKESPECIAL) {
            code.invokestatic(
                    substitute,
                    call.name().stringValue(),
                    call.opcode() == Opcode.INVOKESTATIC
                            ? type
                            : type.insertParameterTypes(0, call.owner().asSymbol()));
        } else if (isOfReplacedClass(call)) {
            code.invokespecial(
                    Substitutions.type(call.owner().asSymbol()), call.name().stringValue(), type);
        } else {
            code.with(call);
            if (Substitutions.isUnordered(method)) {
                code.invokestatic(
                        Substitutions.ENTROPY, "ordered", MethodTypeDesc.of(type.returnType(), type.returnType()));
            }
        }
    }

    /** Substitutes the target of a method reference. */
    private static ConstantDesc substitute(ConstantDesc constant) {
        if (constant instanceof DirectMethodHandleDesc handle && handle.owner().isClassOrInterface()) {
            String descriptor = handle.owner().descriptorString();
            ClassDesc substitute = Substitutions.substitute(
                    descriptor.substring(1, descriptor.length() - 1) + "." + handle.methodName());
            if (substitute != null) {
                return MethodHandleDesc.ofMethod(
                        DirectMethodHandleDesc.Kind.STATIC, substitute, handle.methodName(), handle.invocationType());
            }
        }
        return constant;
    }

    private static CodeTransform counting(List<RareState> states) {
        return new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                count(code, "");
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                if (element instanceof InvokeInstruction call) {
                    count(code, nameOf(call));
                }
                code.with(element);
            }

            private void count(CodeBuilder code, String callee) {
                for (RareState state : states) {
                    if (state.isAt(callee)) {
                        code.loadConstant(state.ordinal())
                                .invokestatic(
                                        ClassDesc.of(RareState.class.getName()),
                                        "reached",
                                        MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_int));
                    }
                }
            }
        };
    }

    /** Wraps a method's code like {@code before; try { ... } finally { after; }}. */
    private static final class Around implements CodeTransform {
        private final Consumer<CodeBuilder> before;
        private final Consumer<CodeBuilder> after;
        private @Nullable Label start;

        Around(Consumer<CodeBuilder> before, Consumer<CodeBuilder> after) {
            this.before = before;
            this.after = after;
        }

        @Override
        public void atStart(CodeBuilder code) {
            before.accept(code);
            start = code.newBoundLabel();
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof ReturnInstruction) {
                after.accept(code);
            }
            code.with(element);
        }

        @Override
        public void atEnd(CodeBuilder code) {
            Label handler = code.newBoundLabel();
            after.accept(code);
            code.athrow().exceptionCatchAll(Objects.requireNonNull(start), handler, handler);
        }
    }
}
