package dev.balsa.node.command.hash;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ExpireTime.Unit;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The options of HGETEX and HSETEX. Immutable.
 *
 * @param deadlineMillis the new expiry time of the fields, possibly in the past; 0 if none was given
 * @param persist whether PERSIST was given
 * @param keepTtl whether KEEPTTL was given
 * @param condition FNX or FXX
 * @param keyCondition NX or XX, Valkey's conditions on the key itself
 * @param firstField the index of the first field
 * @param end the index after the last field or value
 */
record HashFieldOptions(
        long deadlineMillis,
        boolean persist,
        boolean keepTtl,
        Condition condition,
        Condition keyCondition,
        int firstField,
        int end) {
    /** A precondition of HSETEX. */
    enum Condition {
        NONE,
        ALL_EXIST,
        NONE_EXISTS
    }

    /** Parses the options of HSETEX ({@code sets}) or HGETEX. Returns null after replying with Redis' error. */
    static @Nullable HashFieldOptions read(Call call, boolean sets) {
        Args args = call.args();
        long deadline = 0;
        boolean keeps = false;
        Condition condition = Condition.NONE;
        Condition keyCondition = Condition.NONE;
        FieldList fields = null;
        for (int i = 2; i < args.count(); i++) {
            Unit unit = unit(args, i);
            if (args.is(i, "FIELDS")) {
                if (fields != null) {
                    return refused(call, CommandError.FIELD_ARGUMENTS);
                }
                fields = readFields(call, i, sets ? 2 : 1);
                if (fields == null) {
                    return null;
                }
                i = fields.end() - 1;
            } else if (unit != null || args.is(i, sets ? "KEEPTTL" : "PERSIST")) {
                if (keeps || deadline != 0) {
                    return refused(call, sets ? CommandError.HSETEX_TIMES : CommandError.HGETEX_TIMES);
                }
                keeps = unit == null;
                deadline = unit == null
                        ? 0
                        : i + 1 == args.count()
                                ? missingTime(call)
                                : HashExpireCommands.readExpiry(call, ++i, unit, sets ? "hsetex" : "hgetex");
                if (deadline < 0) {
                    return null;
                }
            } else if (sets && (args.is(i, "FXX") || args.is(i, "FNX"))) {
                if (condition != Condition.NONE) {
                    return refused(call, CommandError.HSETEX_CONDITIONS);
                }
                condition = args.is(i, "FXX") ? Condition.ALL_EXIST : Condition.NONE_EXISTS;
            } else if (sets && call.supports(Feature.REDIS_8) && (args.is(i, "XX") || args.is(i, "NX"))) {
                if (keyCondition == (args.is(i, "NX") ? Condition.ALL_EXIST : Condition.NONE_EXISTS)) {
                    return refused(call, CommandError.SYNTAX);
                }
                keyCondition = args.is(i, "XX") ? Condition.ALL_EXIST : Condition.NONE_EXISTS;
            } else {
                return refused(
                        call, fields != null ? CommandError.FIELD_ARGUMENTS : "ERR unknown argument: " + call.cText(i));
            }
        }
        return fields == null
                ? refused(call, CommandError.NO_FIELDS)
                : new HashFieldOptions(
                        deadline, keeps && !sets, keeps && sets, condition, keyCondition, fields.first(), fields.end());
    }

    private static @Nullable HashFieldOptions refused(Call call, String error) {
        call.reply().error(error);
        return null;
    }

    private static long missingTime(Call call) {
        call.reply().error(CommandError.NO_EXPIRE_TIME);
        return -1;
    }

    private static @Nullable Unit unit(Args args, int i) {
        if (args.is(i, "EX")) {
            return Unit.SECONDS;
        }
        if (args.is(i, "PX")) {
            return Unit.MILLIS;
        }
        if (args.is(i, "EXAT")) {
            return Unit.SECONDS_AT;
        }
        return args.is(i, "PXAT") ? Unit.MILLIS_AT : null;
    }

    /** Below cluster version 3 the fields must extend to the last argument. */
    private static @Nullable FieldList readFields(Call call, int i, int argumentsOfField) {
        Args args = call.args();
        if (i + 1 == args.count()) {
            call.reply().error(CommandError.NO_FIELDS);
            return null;
        }
        if (!call.readsRange(i + 1, 1, Long.MAX_VALUE, CommandError.FIELD_COUNT)) {
            return null;
        }
        long end = i + 2 + Math.min(call.number(), args.count()) * argumentsOfField;
        if (end > args.count() || end < args.count() && !call.supports(Feature.REDIS_8)) {
            call.reply().error(CommandError.FIELD_ARGUMENTS);
            return null;
        }
        return new FieldList(i + 2, (int) end, 0);
    }
}
