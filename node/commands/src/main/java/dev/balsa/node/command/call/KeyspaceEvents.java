package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.KeyChanges.Change;
import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.resp.Args;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/*
 * The notifications that Redis emits inside each command are derived here from three facts: the command, the keys that
 * it changed, and whether those keys still exist. The command's row supplies the first and the keyspace records the
 * others. A created key emits `new` first, and a deleted key emits `del` last.
 */

/** The keyspace notifications of one executed command. */
public final class KeyspaceEvents {
    // Event classes, as named in `notify-keyspace-events`.
    public static final char GENERIC = 'g';
    public static final char STRING = '$';
    public static final char LIST = 'l';
    public static final char SET = 's';
    public static final char HASH = 'h';
    public static final char SORTED_SET = 'z';
    public static final char STREAM = 't';
    public static final char MODULE = 'd';
    public static final char OVERWRITTEN = 'o';
    private static final char ARRAY = 'a';
    private static final char NEW = 'n';
    private static final char MISS = 'm';
    private static final char TYPE_CHANGED = 'c';

    /** The part of a command's row that determines its events. */
    @FunctionalInterface
    public interface Rule {
        /** Called when the command has changed keys. */
        void announce(KeyspaceEvents events);
    }

    /** The rule for a command that changes nothing. */
    static final Rule READS = _ -> {};
    /** The rule that emits no events, not even keymiss. */
    static final Rule SILENT = _ -> {};

    private final Call call;
    private final KeyEventSink sink;
    private final List<Change> changes;

    private final List<byte[]> fields;

    /** The keys whose value the command has replaced, until that has been announced. */
    private final Set<Change> overwritten = new LinkedHashSet<>();

    private KeyspaceEvents(Call call, Command command, KeyChanges recorded) {
        this.call = call;
        this.sink = recorded.sink();
        this.changes = recorded.all();
        this.fields = recorded.fields();
        if (overwrites(command.spec())) {
            changes.stream()
                    .filter(change -> change.replaced() != null && !isGone(change))
                    .forEach(overwritten::add);
        }
    }

    private static boolean overwrites(CommandSpec spec) {
        return spec.name().equals("set")
                || spec.name().equals("getset")
                || spec.keySpecs().stream().anyMatch(keys -> keys.flags().startsWith("OW"));
    }

    /** Emits the events of a command, if notifications are enabled. */
    static void publish(Call call, Command command) {
        KeyChanges recorded = call.keyspace().changes();
        if (recorded == null) {
            return;
        }
        recorded.endCommand();
        try {
            if (recorded.named() && !recorded.isEmpty()) {
                // The lookups made here must not be recorded.
                call.keyspace().changes(null);
                publish(call, command, recorded);
            }
        } catch (RuntimeException bug) {
            // Only this replica emits events. The command has run, and its reply must match that of the other replicas.
            call.keyspace().listener().failed("events of " + command.spec().name(), bug);
        }
        recorded.clear();
        call.keyspace().changes(recorded);
    }

    private static void publish(Call call, Command command, KeyChanges recorded) {
        if (recorded.sink().missesWanted() && !command.events().equals(SILENT)) {
            misses(call, command.spec(), recorded);
        }
        KeyspaceEvents events = new KeyspaceEvents(call, command, recorded);
        if (recorded.anyChanged() && !recorded.isQuiet()) {
            command.events().announce(events);
            events.changes.forEach(events::announceOverwritten);
        }
        recorded.sides().forEach(side -> events.event(side.eventClass(), side.event(), side.database(), side.key()));
    }

    /** Emits keymiss for each missing read-only key, once per occurrence in the arguments. */
    private static void misses(Call call, CommandSpec spec, KeyChanges recorded) {
        for (KeySpec keys : spec.keySpecs()) {
            boolean source = recorded.isLookingUp() || keys.flags().startsWith("RO");
            if (!source || keys.keyword() != null) {
                continue;
            }
            int first = keys.begin();
            int last = -1;
            int step = 1;
            if (keys.find() instanceof KeySpec.Range range) {
                last = range.last() < 0 ? call.args().count() + range.last() : first + range.last();
                step = range.step();
            } else if (keys.find() instanceof KeySpec.Count) {
                last = first < call.args().count() && call.args().text(first).matches("[0-9]{1,6}")
                        ? first + Integer.parseInt(call.args().text(first))
                        : -1;
                first++;
            }
            for (int i = first; i <= last && i < call.args().count(); i += Math.max(1, step)) {
                byte[] key = call.args().copy(i);
                if (recorded.isMissed(call.databaseIndex(), key)) {
                    recorded.sink().event(MISS, "keymiss", call.databaseIndex(), key);
                }
            }
        }
    }

    // -- helpers for rules ----------------------------------------------------------------------------------------

    /** Returns the event class of a command group. */
    static char classOf(String group) {
        return switch (group) {
            case "string", "bitmap", "hyperloglog" -> STRING;
            case "list" -> LIST;
            case "set" -> SET;
            case "hash" -> HASH;
            case "sorted-set", "geo" -> SORTED_SET;
            case "stream" -> STREAM;
            case "array" -> ARRAY;
            case "json" -> MODULE;
            default -> GENERIC;
        };
    }

    public Args args() {
        return call.args();
    }

    /** Returns whether one of the words is among the arguments from {@code from} on. */
    public boolean hasOption(int from, String... words) {
        for (int i = from; i < call.args().count(); i++) {
            for (String word : words) {
                if (call.args().is(i, word)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the word follows the keys, whose count is in argument {@code countAt}. */
    public boolean hasOptionAfterKeys(int countAt, String word) {
        return call.args().is(countAt + Integer.parseInt(call.args().text(countAt)) + 1, word);
    }

    /** Changed keys, in the order of their first change. */
    public List<Change> changes() {
        return changes;
    }

    /** The change of the key in an argument. */
    public Change change(int argument) {
        byte[] key = call.args().copy(argument);
        for (Change change : changes) {
            if (Arrays.equals(change.key(), key)) {
                return change;
            }
        }
        return new Change(call.databaseIndex(), key, false, null);
    }

    public boolean isGone(Change change) {
        return call.keyspace().database(change.database()).findKey(change.key(), 0, change.key().length)
                == Keyspace.MISSING;
    }

    /** Emits the event for each changed key. */
    public void each(char eventClass, String event) {
        changes.forEach(change -> whole(change, eventClass, event));
    }

    /** Emits the event for each changed key, or only {@code del} if the key no longer exists. */
    public void eachOrDel(char eventClass, String event) {
        for (Change change : changes) {
            announceNew(change);
            if (isGone(change)) {
                event(change, GENERIC, "del");
            } else {
                event(change, eventClass, event);
            }
        }
    }

    /** Emits an additional event for each changed key. */
    public void eachAlso(char eventClass, String event) {
        changes.forEach(change -> event(change, eventClass, event));
    }

    /**
     * Emits the event for one key, preceded by {@code new} if it was created and followed by {@code del} if it was
     * deleted.
     */
    void whole(Change change, char eventClass, String event) {
        announceNew(change);
        event(change, eventClass, event);
        announceGone(change);
    }

    /** Emits the events that precede those of the command: the key is new, or its value was replaced. */
    public void announceNew(Change change) {
        if (change.created()) {
            event(change, NEW, "new");
        }
        announceOverwritten(change);
    }

    private void announceOverwritten(Change change) {
        if (overwritten.remove(change)) {
            event(change, OVERWRITTEN, "overwritten");
            Database database = call.keyspace().database(change.database());
            if (database.type(database.findKey(change.key(), 0, change.key().length)) != change.replaced()) {
                event(change, TYPE_CHANGED, "type_changed");
            }
        }
    }

    public void announceGone(Change change) {
        if (isGone(change)) {
            event(change, GENERIC, "del");
        }
    }

    /** Emits {@code new} for each changed key that exists, even if it existed before. */
    public void eachThereIsNew() {
        changes.stream().filter(change -> !isGone(change)).forEach(change -> event(change, NEW, "new"));
    }

    public void event(Change change, char eventClass, String event) {
        event(eventClass, event, change.database(), change.key());
    }

    private void event(char eventClass, String event, int database, byte[] key) {
        sink.event(eventClass, event, database, key);
        if (eventClass == HASH && !fields.isEmpty()) {
            sink.fieldEvent(event, database, key, fields);
        }
    }
}
