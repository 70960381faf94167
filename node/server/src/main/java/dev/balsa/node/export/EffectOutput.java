package dev.balsa.node.export;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;

/**
 * Where effects are written: as commands that any redis-server reads, with a SELECT where the database changes, and
 * between MULTI and EXEC what must not be torn apart. Owned by one thread.
 */
public abstract class EffectOutput {
    private static final int NONE = -1;

    private int database = NONE;
    private int highestDatabase;
    private long commands;
    private int depth;
    private boolean opened;

    /** The writer that takes the next command. */
    protected abstract RespWriter next() throws IOException;

    /** Whether what a command did is to be written at all. */
    protected boolean accepts(Command command) {
        return true;
    }

    /** A value that takes so much memory is about to be written as a whole. */
    protected void payload(long bytes) {}

    /** What a command did could not be written, for a fault in our code: its client must not suffer for that. */
    protected void failed(RuntimeException bug) {
        throw bug;
    }

    /** The next command begins with a SELECT: others may have written since the last one. */
    protected final void forgetDatabase() {
        database = NONE;
    }

    /** What follows is of one transaction or script. */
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

    /** Writes several commands. */
    interface Commands {
        void write() throws IOException;
    }

    /** Puts the commands that stand for one client command between MULTI and EXEC. */
    final void atomically(Commands several) throws IOException {
        beginWhole();
        try {
            several.write();
        } finally {
            endWhole();
        }
    }

    /**
     * Begins a command, with a SELECT before it where the database changes; as many arguments must follow in the
     * writer returned.
     */
    final RespWriter command(int ofDatabase, int arguments) throws IOException {
        RespWriter writer = selected(ofDatabase);
        writer.array(arguments);
        return writer;
    }

    /** The writer for one command as it is, its array header included. */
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

    /** Commands written, SELECT not counted. */
    final long commands() {
        return commands;
    }

    /** The highest database that was selected. */
    final int highestDatabase() {
        return highestDatabase;
    }
}
