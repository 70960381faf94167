package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.Score;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The rows and the arguments of the commands of module types, whose bodies refuse by throwing. Stateless. */
public final class ModuleRows {
    private ModuleRows() {}

    public static Row write(String group, String name, int arity, Command.Body body, CommandFlag... flags) {
        return Row.write(name, arity, refusing(body), flags).of(group).requires(Feature.MODULE_TYPES);
    }

    public static Row read(String group, String name, int arity, Command.Body body, CommandFlag... flags) {
        return Row.read(name, arity, refusing(body), flags).of(group).requires(Feature.MODULE_TYPES);
    }

    private static Command.Body refusing(Command.Body body) {
        return call -> {
            int from = call.reply().length();
            try {
                call.withinBudget(() -> body.run(call));
            } catch (ModuleException refusal) {
                call.reply().truncate(from);
                call.refuse(refusal);
            }
        };
    }

    /** Refuses the command unless a condition holds. */
    public static void require(boolean condition, String error) {
        if (!condition) {
            throw new ModuleException(error);
        }
    }

    /** Like {@link #require}, for a {@link ModuleException#limit}. */
    public static void requireWithin(boolean isWithinLimit, String error) {
        if (!isWithinLimit) {
            throw ModuleException.limit(error);
        }
    }

    /** Refuses the command with the error for a wrong number of arguments, unless a condition holds. */
    public static void requireArity(Call call, boolean condition) {
        if (!condition) {
            throw new ModuleException(CommandError.arity(call.args().text(0).toLowerCase(Locale.ROOT)));
        }
    }

    /** Opens the key in argument {@code i}, which may be missing, and refuses a value of another type. */
    public static ModuleKey key(Call call, int i, ModuleType type) {
        ModuleKey key = keyUnlessWrongType(call, i, type);
        if (key == null) {
            throw new ModuleException(CommandError.WRONG_TYPE);
        }
        return key;
    }

    /** Like {@link #key}, but refuses a missing key with an error. */
    public static ModuleKey existingKey(Call call, int i, ModuleType type, String missing) {
        ModuleKey key = key(call, i, type);
        require(key.exists(), missing);
        return key;
    }

    /** Returns the key in argument {@code i} if it holds a value of this type, and otherwise null. */
    public static @Nullable ModuleKey keyIfPresent(Call call, int i, ModuleType type) {
        ModuleKey key = keyUnlessWrongType(call, i, type);
        return key != null && key.exists() ? key : null;
    }

    private static @Nullable ModuleKey keyUnlessWrongType(Call call, int i, ModuleType type) {
        Database db = call.db();
        long ref = call.find(i);
        if (ref != Keyspace.MISSING
                && (db.type(ref) != ValueType.MODULE
                        || !db.entry(ref).module().type().equals(type))) {
            return null;
        }
        return new ModuleKey(
                db,
                type,
                call.args().array(),
                call.args().offset(i),
                call.args().length(i),
                ref);
    }

    public static long integer(Call call, int i, String error) {
        Args args = call.args();
        require(Decimal.isCanonical(args.array(), args.offset(i), args.length(i)), error);
        return Decimal.parse(args.array(), args.offset(i), args.length(i));
    }

    /** @param error the reply both for an argument that is not an integer and for one that is out of range */
    public static long integer(Call call, int i, long least, long most, String error) {
        long value = integer(call, i, error);
        require(value >= least && value <= most, error);
        return value;
    }

    public static double real(Call call, int i, String error) {
        double value = Score.parse(
                call.args().array(), call.args().offset(i), call.args().length(i));
        require(!Double.isNaN(value), error);
        return value;
    }

    /** Returns the position of a keyword among the arguments from {@code from} on, or 0. */
    public static int indexOf(Call call, int from, String keyword) {
        for (int i = from; i < call.args().count(); i++) {
            if (call.args().is(i, keyword)) {
                return i;
            }
        }
        return 0;
    }
}
