package dev.balsa.chaos.bug;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that plants a bug in a node by rewriting a few instructions as its classes are loaded.
 *
 * <pre>
 *   stale-reads    ReadRounds: reads skip ReadIndex, so neither leadership nor the commit index is confirmed
 *   lost-ack       Pending: an unknown outcome is reported as a success
 *   double-apply   BatchRefusal, NodeLink: an unknown outcome counts as "not executed", so the frontend retries
 *   forgets-void   TransactionTable: a transaction commits although it was aborted and its keys were released
 *   ignores-locks  SlotLockQueue, CommandSlots: commands do not wait for slot locks
 *   returns-early  CrossGroupTransaction: the slot locks are released before the commit
 *   resumes-blind  SessionTable: session recovery reports that no write of a lost connection was executed
 *   drops-changes  GroupEffects: writes are missing from the change feed
 *   hides-gaps     MessageLog, Inbox: a link resumes without the missed messages, and no subscriber is disconnected
 *   early-commit   Leases: a leader commits an entry before the holders of replica leases have it
 *   stale-lease    Lease: a lease that was valid once is not checked again when a read arrives
 *   stale-index    Indexes: a search does not wait until the latest writes are indexed
 * </pre>
 */
public final class PlantedBug {
    /** A bug planted by configuration instead of bytecode: nodes acknowledge writes before they are on disk. */
    public static final String NO_FSYNC = "no-fsync";

    private static final List<String> NAMES = List.of(
            "stale-reads",
            "lost-ack",
            "double-apply",
            "forgets-void",
            "ignores-locks",
            "returns-early",
            "resumes-blind",
            "drops-changes",
            "hides-gaps",
            "early-commit",
            "stale-lease",
            "stale-index",
            NO_FSYNC);
    private static final ClassDesc WRONG = WrongTurns.class.describeConstable().orElseThrow();
    private static final ClassDesc TRIPWIRE = Tripwire.class.describeConstable().orElseThrow();
    private static final ClassDesc DRIFTING =
            DriftingClock.class.describeConstable().orElseThrow();
    private static final ClassDesc RUNNABLE = Runnable.class.describeConstable().orElseThrow();
    private static final ClassDesc REQUEST = ClassDesc.of("dev.balsa.proxy.backend.Request");
    private static final ClassDesc RAFT_GROUP = ClassDesc.of("dev.balsa.raft.RaftGroup");
    private static final ClassDesc READ_DONE = ClassDesc.of("dev.balsa.raft.RaftGroup$ReadDone");

    private PlantedBug() {}

    /** @throws IllegalArgumentException if the name is neither empty nor a known bug */
    public static void check(String name) {
        if (!name.isEmpty() && !NAMES.contains(name)) {
            throw new IllegalArgumentException(
                    "unknown bug '" + name + "'; expected one of " + String.join(", ", NAMES));
        }
    }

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
        manifest.getMainAttributes().put(new Attributes.Name("Premain-Class"), PlantedBug.class.getName());
        // The jar holds only a manifest; the classes are on the node's class path.
        try (OutputStream out = Files.newOutputStream(jar)) {
            new JarOutputStream(out, manifest).close();
        }
        return List.of("-javaagent:" + jar + "=" + name);
    }

    /** Called by the JVM before its main method. */
    public static void premain(String name, Instrumentation instrumentation) {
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
                ClassTransform change = change(name, type);
                return change == null ? null : rewrite(bytes, change);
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

    private static @Nullable ClassTransform change(String name, String type) {
        return switch (name + " " + type) {
            case "stale-reads dev/balsa/node/replica/ReadRounds" ->
                ClassTransform.transformingMethodBodies(PlantedBug::readAtOnce);
            case "lost-ack dev/balsa/proxy/route/Pending" ->
                first(
                        "outcomeUnknown",
                        code -> code.aload(0)
                                .invokestatic(WRONG, "acknowledge", MethodTypeDesc.of(ConstantDescs.CD_void, REQUEST))
                                .return_());
            case "double-apply dev/balsa/node/replica/BatchRefusal", "double-apply dev/balsa/proxy/upstream/NodeLink" ->
                ClassTransform.transformingMethodBodies(PlantedBug::neverUnknown);
            case "forgets-void dev/balsa/node/state/TransactionTable" -> always("mayCommit", 1);
            case "ignores-locks dev/balsa/node/replica/SlotLockQueue" -> always("mustWait", 0);
            case "ignores-locks dev/balsa/node/command/call/CommandSlots" -> always("lockedSlot", -1);
            case "returns-early dev/balsa/proxy/twophase/CrossGroupTransaction" ->
                first(
                        "commit",
                        code -> code.aload(0)
                                .invokevirtual(
                                        ClassDesc.ofInternalName(type), "release", MethodTypeDesc.ofDescriptor("()V")));
            case "resumes-blind dev/balsa/node/state/SessionTable$Generation" -> first("replay", CodeBuilder::return_);
            case "drops-changes dev/balsa/node/psync/GroupEffects" -> always("accepts", 0);
            case "hides-gaps dev/balsa/proxy/pubsub/Inbox" -> first("gap", CodeBuilder::return_);
            case "hides-gaps dev/balsa/proxy/pubsub/MessageLog" ->
                first(
                        "after",
                        code -> code.invokestatic(
                                        ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true)
                                .areturn());
            case "early-commit dev/balsa/raft/jraft/lease/Leases" ->
                first(
                        "acknowledged",
                        code -> code.aload(6)
                                .invokeinterface(RUNNABLE, "run", ConstantDescs.MTD_void)
                                .invokestatic(WRONG, "nothing", MethodTypeDesc.of(RUNNABLE))
                                .astore(6));
            case "stale-lease dev/balsa/raft/jraft/lease/Lease" ->
                first("remainingNanos", code -> code.loadConstant(200_000_000L).lreturn());
            case "stale-index dev/balsa/node/search/Indexes" -> always("complete", 1);
            case "drift dev/balsa/raft/jraft/JRaftLocalReads" ->
                ClassTransform.transformingMethodBodies(PlantedBug::drift);
            default -> null;
        };
    }

    /** Makes the named method return a constant. */
    private static ClassTransform always(String name, int answer) {
        return first(name, code -> code.loadConstant(answer).ireturn());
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

    private static void readAtOnce(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call && call.name().equalsString("readIndex")) {
            code.invokestatic(WRONG, "readAtOnce", MethodTypeDesc.of(ConstantDescs.CD_void, RAFT_GROUP, READ_DONE));
        } else {
            code.with(element);
        }
    }

    private static void drift(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call && call.owner().name().equalsString("java/lang/System")) {
            code.invokestatic(DRIFTING, call.name().stringValue(), call.typeSymbol());
        } else {
            code.with(element);
        }
    }

    private static void neverUnknown(CodeBuilder code, CodeElement element) {
        if (element instanceof TypeCheckInstruction check
                && check.opcode() == Opcode.INSTANCEOF
                && check.type().asInternalName().endsWith("RaftFailure$OutcomeUnknown")) {
            code.pop().iconst_0();
        } else if (element instanceof InvokeInstruction call && call.name().equalsString("isReadOnly")) {
            code.pop().iconst_1();
        } else {
            code.with(element);
        }
    }
}
