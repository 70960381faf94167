package dev.balsa.node.migrate;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Normalizes replicated commands. Redis replicates relative TTLs before version 7. Commands may wait in the spool, so
 * relative times are converted to absolute ones. Stateless.
 */
final class OldForms {
    private static final long SECOND = 1_000;

    private OldForms() {}

    /**
     * Returns the command in a form that Balsa accepts, with absolute times in place of relative ones.
     *
     * @param name the command name, in upper case
     * @param arrivalMillis the time at which it arrived from the source, in milliseconds since the epoch
     */
    static Args normalize(String name, Args command, LongSupplier arrivalMillis) {
        return switch (name) {
            case "EXPIRE", "PEXPIRE" -> {
                List<byte[]> words = RequestBytes.words(command);
                words.set(0, MigrationTarget.word("PEXPIREAT"));
                words.set(2, absoluteTime(command, 2, name.equals("EXPIRE") ? SECOND : 1, arrivalMillis));
                yield args(words);
            }
            case "SETEX", "PSETEX" ->
                Args.of(
                        MigrationTarget.word("SET"),
                        command.copy(1),
                        command.copy(3),
                        MigrationTarget.word("PXAT"),
                        absoluteTime(command, 2, name.equals("SETEX") ? SECOND : 1, arrivalMillis));
            case "SET" -> option(command, 3, arrivalMillis);
            case "GETEX" -> option(command, 2, arrivalMillis);
            case "RESTORE" -> restore(command, arrivalMillis);
            case "HGETDEL", "HPERSIST" -> command.is(2, "FIELDS") ? command : withFieldsKeyword(command);
            default -> command;
        };
    }

    /** Valkey 9.1 accepts any word in place of FIELDS, and replicates it. */
    private static Args withFieldsKeyword(Args command) {
        List<byte[]> words = RequestBytes.words(command);
        words.set(2, MigrationTarget.word("FIELDS"));
        return args(words);
    }

    private static byte[] absoluteTime(Args command, int word, long unit, LongSupplier arrivalMillis) {
        return MigrationTarget.word(
                Long.toString(arrivalMillis.getAsLong() + Long.parseLong(command.text(word)) * unit));
    }

    private static Args args(List<byte[]> words) {
        return Args.of(words.toArray(byte[][]::new));
    }

    /** Converts an EX or PX option, which follows the key and the value. */
    private static Args option(Args command, int from, LongSupplier arrivalMillis) {
        for (int i = from; i + 1 < command.count(); i++) {
            if (command.is(i, "EX") || command.is(i, "PX")) {
                List<byte[]> words = RequestBytes.words(command);
                words.set(i, MigrationTarget.word("PXAT"));
                words.set(i + 1, absoluteTime(command, i + 1, command.is(i, "EX") ? SECOND : 1, arrivalMillis));
                return args(words);
            }
        }
        return command;
    }

    // RESTORE key ttl payload [REPLACE] [ABSTTL] ...
    private static Args restore(Args command, LongSupplier arrivalMillis) {
        for (int i = 4; i < command.count(); i++) {
            if (command.text(i).toUpperCase(Locale.ROOT).equals("ABSTTL")) {
                return command;
            }
        }
        List<byte[]> words = RequestBytes.words(command);
        if (!command.text(2).equals("0")) {
            words.set(2, absoluteTime(command, 2, 1, arrivalMillis));
            words.add(MigrationTarget.word("ABSTTL"));
        }
        return args(words);
    }
}
