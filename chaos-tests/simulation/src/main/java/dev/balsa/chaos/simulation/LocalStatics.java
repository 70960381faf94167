package dev.balsa.chaos.simulation;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/** Redirects the static fields that {@link Substitutions#isPerProcess} lists to the model {@code ProcessStatics}. */
final class LocalStatics {
    /** The name of the copy of a static initializer that sets the fields of one process. */
    static final String INITIALIZER = "initializeInProcess";

    private static final MethodTypeDesc GET = MethodTypeDesc.of(
            ConstantDescs.CD_Object, ConstantDescs.CD_Class, ConstantDescs.CD_String, ConstantDescs.CD_String);
    private static final MethodTypeDesc PUT =
            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object, ConstantDescs.CD_String);

    private LocalStatics() {}

    static boolean isAccess(CodeElement element) {
        return element instanceof FieldInstruction field && Substitutions.isPerProcess(nameOf(field));
    }

    private static String nameOf(FieldInstruction field) {
        return field.owner().asInternalName() + "." + field.name().stringValue();
    }

    /** The transform of all methods but the original static initializer. The fields must be objects or longs. */
    static void redirect(CodeBuilder code, CodeElement element) {
        if (!(element instanceof FieldInstruction field) || !isAccess(field)) {
            code.with(element);
            return;
        }
        boolean isLong = field.typeSymbol().equals(ConstantDescs.CD_long);
        if (field.opcode() == Opcode.GETSTATIC) {
            code.loadConstant(field.owner().asSymbol())
                    .loadConstant(INITIALIZER)
                    .loadConstant(nameOf(field))
                    .invokestatic(Substitutions.STATICS, "get", GET)
                    .checkcast(isLong ? ConstantDescs.CD_Long : field.typeSymbol());
            if (isLong) {
                code.invokevirtual(ConstantDescs.CD_Long, "longValue", MethodTypeDesc.of(ConstantDescs.CD_long));
            }
        } else {
            if (isLong) {
                code.invokestatic(
                        ConstantDescs.CD_Long,
                        "valueOf",
                        MethodTypeDesc.of(ConstantDescs.CD_Long, ConstantDescs.CD_long));
            }
            code.loadConstant(nameOf(field)).invokestatic(Substitutions.STATICS, "put", PUT);
        }
    }

    /** The transform that turns a static initializer into its copy, which leaves the shared fields alone. */
    static void copy(CodeBuilder code, CodeElement element) {
        if (element instanceof FieldInstruction field && field.opcode() == Opcode.PUTSTATIC && !isAccess(field)) {
            CodeBuilder _ = TypeKind.from(field.typeSymbol()).slotSize() == 2 ? code.pop2() : code.pop();
        } else {
            redirect(code, element);
        }
    }
}
