package dev.balsa.node.cli.data;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Polling;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection that retries after disconnects and leader changes. The caller passes each unit of work as a task, which
 * may run more than once. Used by one thread.
 */
final class ImportLink implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final Set<String> PASSING = Set.of("CLUSTERDOWN", "TRYAGAIN", "LOADING", "MASTERDOWN", "BUSY");

    /** A unit of work that is retried as a whole. */
    interface Task<T> {
        /** @param repeated whether an earlier attempt may have completed all or part of the task */
        T run(RespClient client, boolean repeated) throws IOException;
    }

    private final String address;
    private final ConnectOptions access;
    private final PrintWriter out;
    private @Nullable RespClient client;
    private int database;
    private boolean reached;

    ImportLink(String address, ConnectOptions access, PrintWriter out) {
        this.address = address;
        this.access = access;
        this.out = out;
    }

    /** Selects the database for all later tasks, also after a reconnect. */
    void select(int index) throws IOException {
        database = index;
        run((on, _) -> on.ask("SELECT", Integer.toString(index)));
    }

    /** Retries a task until it succeeds; throws its last failure if the retries time out. */
    <T> T run(Task<T> task) throws IOException {
        long since = System.nanoTime();
        boolean repeated = false;
        while (true) {
            try {
                return task.run(client(), repeated);
            } catch (IOException e) {
                close();
                if (!reached || System.nanoTime() - since > TIMEOUT_NANOS) {
                    throw e;
                }
                if (!repeated) {
                    out.println("  " + address + ": " + e.getMessage() + "; retrying");
                    out.flush();
                }
                repeated = true;
                Polling.pause();
            }
        }
    }

    /**
     * Returns the reply unless it is an error.
     *
     * @throws IOException if the error is transient, so that the task is retried
     */
    static RespReply good(RespReply reply) throws IOException {
        if (reply instanceof RespReply.Error(String line)) {
            refuse(line);
        }
        return reply;
    }

    static void refuse(String line) throws IOException {
        if (isTransient(line)) {
            throw new IOException(line);
        }
        throw new UserError(
                line.startsWith("MOVED ")
                        ? "this port is for cluster-aware clients: use the node's 'port', not its 'cluster-port'"
                        : line);
    }

    private RespClient client() throws IOException {
        RespClient open = client;
        if (open == null) {
            open = RespClient.open(address, access, TIMEOUT_MILLIS);
            client = open;
            reached = true;
            if (database != 0) {
                open.ask("SELECT", Integer.toString(database));
            }
        }
        return open;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** Returns whether the cause of an error reply passes by itself. */
    static boolean isTransient(String line) {
        return PASSING.contains(line.split(" ", 2)[0]);
    }
}
