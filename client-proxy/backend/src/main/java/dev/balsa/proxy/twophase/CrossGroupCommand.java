package dev.balsa.proxy.twophase;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages.Scope;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.backend.SlotMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** A command or MULTI transaction whose keys belong to several groups, in the form sent to a group. Immutable. */
public final class CrossGroupCommand {
    private static final int MARK_WORDS = 3;

    private final Args args;
    private final CommandEntry entry;
    private final List<Step> steps = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();
    /** The position of a transaction's first command, after its WATCH marks. */
    private final int stepsAt;

    /** The command, or one command of the transaction. */
    public record Step(int database, CommandEntry entry, Args args) {
        boolean runsScript() {
            return entry.runsScript() || InternalCommand.AS_USER.is(args) || InternalCommand.AS_USER_READ.is(args);
        }

        boolean needsMemory() {
            return entry.spec().has(CommandFlag.DENYOOM);
        }
    }

    /** @param args retained; must name an existing command */
    public CrossGroupCommand(CommandIndex commands, int database, Args args) {
        this.args = args;
        entry = Objects.requireNonNull(commands.find(args));
        stepsAt = isTransaction() ? MARK_WORDS * (1 + (int) args.number(2)) : 0;
        if (!isTransaction()) {
            steps.add(new Step(database, entry, args));
        }
        for (int at = stepsAt; isTransaction() && at < args.count(); at += 2 + (int) args.number(at + 1)) {
            Args inner = RequestBytes.slice(args, at + 2, at + 2 + (int) args.number(at + 1));
            steps.add(new Step((int) args.number(at), Objects.requireNonNull(commands.find(inner)), inner));
        }
        KeyNames names = new KeyNames();
        steps.forEach(step -> names.addTo(keys, step.entry, step.args));
        for (int at = MARK_WORDS; at < stepsAt; at += MARK_WORDS) {
            keys.add(args.copy(at + 1));
        }
    }

    public static boolean isTransaction(CommandEntry entry) {
        return InternalCommand.isExec(entry.name());
    }

    boolean isTransaction() {
        return isTransaction(entry);
    }

    public CommandEntry entry() {
        return entry;
    }

    public Args args() {
        return args;
    }

    public List<Step> steps() {
        return steps;
    }

    /** All keys that the command names or watches. */
    public List<byte[]> keys() {
        return keys;
    }

    /** Returns whether the command affects whole databases, or scripts, which every group stores. */
    public boolean needsAllGroups() {
        return steps.stream().anyMatch(step -> step.entry.needsAllGroups());
    }

    /** Returns whether the command may use keys that it does not name, other than through a script. */
    public boolean mayUseAnyKey() {
        return needsAllGroups() || steps.stream().anyMatch(step -> SortPatterns.hasAny(step.entry, step.args));
    }

    /** Returns what the participants must lock and return. */
    Scope scope() {
        return needsAllGroups() ? Scope.ALL : entry.name().equals("mset") ? Scope.NAMES : Scope.VALUES;
    }

    /**
     * Returns whether the command is rejected when memory is full. A script normally checks that itself, but not here.
     */
    boolean needsMemory() {
        boolean script = entry.runsScript() || InternalCommand.AS_USER.is(entry.name());
        return entry.spec().has(CommandFlag.DENYOOM) || script && entry.writes();
    }

    /** Returns the coordinator group: the one with the highest id among those that the command may need. */
    public int coordinatorGroup(SlotMap slots) {
        IntStream groups = mayUseAnyKey()
                ? IntStream.range(0, slots.count()).map(slots::group)
                : keys.stream().mapToInt(slots::groupOf);
        return groups.max().orElse(slots.count() == 0 ? SlotMap.NONE : slots.group(0));
    }

    /** Returns whether the coordinator group has all keys that the command names, and needs no other group for them. */
    public boolean fitsOneGroup(SlotMap slots) {
        int home = coordinatorGroup(slots);
        return !mayUseAnyKey() && keys.stream().allMatch(key -> slots.groupOf(key) == home);
    }

    /** Returns the number of watched keys that a group owns, followed by the database, key and mark of each. */
    List<byte[]> marks(SlotMap slots, int group) {
        List<byte[]> words = new ArrayList<>();
        for (int at = MARK_WORDS; at < stepsAt; at += MARK_WORDS) {
            if (slots.groupOf(Slots.slot(args, at + 1)) == group) {
                words.addAll(RequestBytes.words(RequestBytes.slice(args, at, at + MARK_WORDS)));
            }
        }
        words.addAll(0, RequestBytes.words(words.size() / MARK_WORDS));
        return words;
    }

    /** Returns the command in the form sent to the coordinator group, which executes these steps of a transaction. */
    List<byte[]> words(SlotMap slots, int home, List<Step> own) {
        return !isTransaction()
                ? RequestBytes.words(args)
                : withSteps(RequestBytes.words(InternalCommand.CONTAINER, args.text(1), marks(slots, home)), own);
    }

    /** Encodes steps as a transaction without watched keys. */
    static List<byte[]> branch(List<Step> own) {
        return withSteps(InternalCommand.EXEC.words(0), own);
    }

    private static List<byte[]> withSteps(List<byte[]> words, List<Step> own) {
        for (Step step : own) {
            words.addAll(RequestBytes.words(step.database, step.args.count()));
            words.addAll(RequestBytes.words(step.args));
        }
        return words;
    }
}
