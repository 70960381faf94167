package dev.balsa.node.export;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;

/**
 * The destination of effects. It writes commands that any redis-server accepts, adds SELECT when the database changes,
 * and wraps atomic sequences in MULTI and EXEC. Owned by one thread.
 */
public abstract class EffectOutput {
    private static final int NONE = -1;

    private int database = NONE;
    private int highestDatabase;
    private long commands;
    private int depth;
    private boolean opened;

    // The state at the last savepoint.
    private long lengthBefore;
    private int databaseBefore;
    private long commandsBefore;
    private boolean openedBefore;

    /** Returns the writer for the next command. */
    protected abstract RespWriter next() throws IOException;

    /** Returns the number of bytes that {@link #truncate} would keep. */
    protected abstract long length();

    protected abstract void truncate(long length);

    /** Called when a script begins whose effects may be withdrawn. */
    public void savepoint() {
        lengthBefore = length();
        databaseBefore = database;
        commandsBefore = commands;
        openedBefore = opened;
    }

    /** Withdraws the effects since the last savepoint. */
    public void rolledBack() {
        truncate(lengthBefore);
        database = databaseBefore;
        commands = commandsBefore;
        opened = openedBefore;
    }

    /** Returns whether the effects of this command are written at all. */
    protected boolean accepts(Command command) {
        return true;
    }

    /** Returns whether a redis-server may apply the effects, whose modules cannot all COPY their values. */
    protected boolean isForRedis() {
        return false;
    }

    /** Called before a RESTORE that an older redis-server, or one without the module, would refuse. */
    protected void optionalPayload() {}

    /** Called before a value of this size in memory is written in full. */
    protected void payload(long bytes) {}

    /** Called when an internal error prevents encoding an effect. This must not affect the command's client. */
    protected void failed(RuntimeException bug) {
        throw bug;
    }

    /** Forces a SELECT before the next command, because other writers may have changed the database. */
    protected final void forgetDatabase() {
        database = NONE;
    }

    /** Starts the effects of one transaction or script. */
    final void beginWhole() {
        if (depth++ == 0) {
            opened = false;
        }
    }

    final void endWhole() throws IOException {
        if (--depth == 0 && opened) {
            word("EXEC");
        }
    }

    interface Commands {
        void write() throws IOException;
    }

    /** Wraps the commands that represent one client command in MULTI and EXEC. */
    final void atomically(Commands several) throws IOException {
        beginWhole();
        try {
            several.write();
        } finally {
            endWhole();
        }
    }

    /**
     * Starts a command, after a SELECT if the database changes. The caller writes that many arguments to the result.
     */
    final RespWriter command(int ofDatabase, int arguments) throws IOException {
        RespWriter writer = selected(ofDatabase);
        writer.array(arguments);
        return writer;
    }

    /** Returns the writer for one complete command, including its array header. */
    final RespWriter selected(int ofDatabase) throws IOException {
        if (depth > 0 && !opened) {
            opened = true;
            word("MULTI");
        }
        RespWriter text = next();
        if (ofDatabase != database) {
            database = ofDatabase;
            highestDatabase = Math.max(highestDatabase, ofDatabase);
            text.array(2);
            text.bulk("SELECT");
            text.bulk(ofDatabase);
        }
        commands++;
        return text;
    }

    private void word(String word) throws IOException {
        RespWriter text = next();
        text.array(1);
        text.bulk(word);
        commands++;
    }

    /** Returns the number of commands written, excluding SELECT. */
    final long commands() {
        return commands;
    }

    /** Returns the highest database that was selected. */
    final int highestDatabase() {
        return highestDatabase;
    }
}
