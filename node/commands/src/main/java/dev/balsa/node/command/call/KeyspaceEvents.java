package dev.balsa.node.command.call;

import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.KeyChanges.Change;
import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.resp.Args;
import java.util.Arrays;
import java.util.List;

/*
 * What Redis' commands announce one by one follows from three things: the command, which keys it has changed, and
 * whether they are there now. The first is a part of the command's row, the others are noted by the keyspace. A key
 * that was not there announces `new` first, one that is gone announces `del` last.
 */

/** The events of one command that has run (keyspace notifications). */
public final class KeyspaceEvents {
    // Classes of events, as `notify-keyspace-events` names them.
    public static final char GENERIC = 'g';
    public static final char STRING = '$';
    public static final char LIST = 'l';
    public static final char SET = 's';
    static final char HASH = 'h';
    public static final char SORTED_SET = 'z';
    public static final char STREAM = 't';
    private static final char NEW = 'n';
    private static final char MISS = 'm';

    /** What a command announces, as a part of its row. */
    @FunctionalInterface
    public interface Rule {
        /** Called when the command has changed keys. */
        void announce(KeyspaceEvents events);
    }

    /** It changes nothing. */
    static final Rule READS = _ -> {};
    /** Nothing is announced, nor that a key was looked for in vain. */
    static final Rule SILENT = _ -> {};

    private final Call call;
    private final KeyEventSink sink;
    private final List<Change> changes;

    private KeyspaceEvents(Call call, KeyEventSink sink, List<Change> changes) {
        this.call = call;
        this.sink = sink;
        this.changes = changes;
    }

    /** Announces what the command has done, if anybody wants to know. */
    static void publish(Call call, Command command) {
        KeyChanges recorded = call.keyspace().changes();
        if (recorded == null) {
            return;
        }
        recorded.endCommand();
        try {
            if (recorded.named() && !recorded.isEmpty()) {
                // Looking is no event.
                call.keyspace().changes(null);
                publish(call, command, recorded);
            }
        } catch (RuntimeException bug) {
            // Of all replicas only this one tells: the command has run, and its reply stays what it is elsewhere.
            call.keyspace().listener().failed("events of " + command.spec().name(), bug);
        }
        recorded.clear();
        call.keyspace().changes(recorded);
    }

    private static void publish(Call call, Command command, KeyChanges recorded) {
        if (recorded.sink().missesWanted() && !command.events().equals(SILENT)) {
            misses(call, command.spec(), recorded);
        }
        if (recorded.anyChanged() && !recorded.isQuiet()) {
            command.events().announce(new KeyspaceEvents(call, recorded.sink(), recorded.all()));
        }
        recorded.sides().forEach(
                side -> recorded.sink().event(side.eventClass(), side.event(), side.database(), side.key()));
    }

    /** Keys that are only read and are not there, as often as they are named. */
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
                        ? first + Integer.parseInt(call.args().text(first)) : -1;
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

    // -- what rules say -------------------------------------------------------------------------------------------

    /** The class of what a group of commands changes. */
    static char classOf(String group) {
        return switch (group) {
            case "string", "bitmap", "hyperloglog" -> STRING;
            case "list" -> LIST;
            case "set" -> SET;
            case "hash" -> HASH;
            case "sorted-set", "geo" -> SORTED_SET;
            case "stream" -> STREAM;
            default -> GENERIC;
        };
    }

    public Args args() {
        return call.args();
    }

    /** Whether one of these words is among the arguments from {@code from} on. */
    public boolean says(int from, String... words) {
        for (int i = from; i < call.args().count(); i++) {
            for (String word : words) {
                if (call.args().is(i, word)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether this word stands behind the keys, whose number stands in an argument. */
    public boolean saysBehindKeys(int countAt, String word) {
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
        return new Change(call.databaseIndex(), key, false);
    }

    public boolean isGone(Change change) {
        return call.keyspace().database(change.database()).find(change.key(), 0, change.key().length)
                == Keyspace.MISSING;
    }

    /** Each changed key announces this. */
    public void each(char eventClass, String event) {
        changes.forEach(change -> whole(change, eventClass, event));
    }

    /** Each changed key announces this, or that it is gone. */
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

    /** Each changed key announces this, too. */
    public void eachAlso(char eventClass, String event) {
        changes.forEach(change -> event(change, eventClass, event));
    }

    /** A key announces this, and whether it is new or gone. */
    void whole(Change change, char eventClass, String event) {
        announceNew(change);
        event(change, eventClass, event);
        announceGone(change);
    }

    public void announceNew(Change change) {
        if (change.created()) {
            event(change, NEW, "new");
        }
    }

    public void announceGone(Change change) {
        if (isGone(change)) {
            event(change, GENERIC, "del");
        }
    }

    /** Each key that is there announces that it is new, whatever was there before. */
    public void eachThereIsNew() {
        changes.stream().filter(change -> !isGone(change)).forEach(change -> event(change, NEW, "new"));
    }

    public void event(Change change, char eventClass, String event) {
        sink.event(eventClass, event, change.database(), change.key());
    }
}
