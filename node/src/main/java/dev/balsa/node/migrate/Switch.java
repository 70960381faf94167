package dev.balsa.node.migrate;

import dev.balsa.node.cli.error.UserError;
import dev.balsa.node.cli.remote.Access;
import dev.balsa.node.cli.remote.RespClient;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Ends a migration: the source's writers are held up, its last write is taken over, and the cluster takes writes. If
 * anything fails before that, nothing has changed. Used by one thread.
 */
public final class Switch {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_MILLIS = 5_000;
    private static final int LOOK_MILLIS = 2;
    /** More than there can be: the old master refuses writes of clients that have not moved. */
    private static final String NEVER = "1000000";
    private static final String FENCE = "min-replicas-to-write";

    private final SourceAddress source;
    private final Access access;
    private final Target target;
    private final Consumer<String> out;

    public Switch(SourceAddress source, Access access, Target target, Consumer<String> out) {
        this.source = source;
        this.access = access;
        this.target = target;
        this.out = out;
    }

    /**
     * One master of the source.
     *
     * @param name what the target calls its stream
     * @param fence how many replicas it wanted for a write
     */
    private record Side(SourceMaster master, RespClient client, Target target, String name, String fence) {}

    public void run() throws IOException, InterruptedException {
        List<Side> sides = new ArrayList<>();
        try (SourceMasters masters = new SourceMasters(source, access)) {
            for (SourceMaster master : masters.ask()) {
                RespClient client = RespClient.open(master.address().toString(), access, TIMEOUT_MILLIS);
                Target mine = target.of(master);
                sides.add(new Side(master, client, mine, mine.where().id(), fenced(client)));
            }
            if (sides.stream().anyMatch(side -> side.name().isEmpty())) {
                goOn(sides);
                return;
            }
            run(sides);
        } finally {
            for (Side side : sides) {
                side.client().close();
                side.target().close();
            }
        }
    }

    private void run(List<Side> sides) throws IOException, InterruptedException {
        long since = System.nanoTime();
        try {
            for (Side side : sides) {
                side.client().ask("CLIENT", "PAUSE", Long.toString(PAUSE_MILLIS), "WRITE");
            }
            for (Side side : sides) {
                await(side, since);
            }
            fence(sides);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
            out.accept(target + " takes writes now, after " + millis + " ms without; " + source
                    + " refuses them (min-replicas-to-write)");
        } finally {
            for (Side side : sides) {
                side.client().ask("CLIENT", "UNPAUSE");
            }
        }
    }

    /** Some groups take writes already: the others have all that there was, and are to do so, too. */
    private void goOn(List<Side> sides) throws IOException {
        if (!target.isFollowing() || !sides.stream().allMatch(side -> side.fence().equals(NEVER))) {
            throw new UserError(target + " follows nothing: 'balsa migrate' begins it");
        }
        target.end();
        out.accept(target + " takes writes now");
    }

    private static String fenced(RespClient client) throws IOException {
        return client.ask("CONFIG", "GET", FENCE) instanceof RespReply.Array(var items) && items.size() == 2
                && items.get(1) instanceof RespReply.Bulk value ? value.text() : "0";
    }

    /** The source takes no writes before the target does: a client that has not moved yet would lose them. */
    private void fence(List<Side> sides) throws IOException {
        try {
            for (Side side : sides) {
                side.client().ask("CONFIG", "SET", FENCE, NEVER);
            }
            target.end(sides.getFirst().name());
        } catch (IOException | RuntimeException e) {
            if (target.where().id().isEmpty()) {
                throw new UserError(target + " takes writes by a part of its groups, and " + source
                        + " refuses them: give the same command again. " + e.getMessage());
            }
            for (Side side : sides) {
                side.client().ask("CONFIG", "SET", FENCE, side.fence());
            }
            throw e;
        }
    }

    /** Waits until the target has the master's last write. */
    private void await(Side side, long since) throws IOException, InterruptedException {
        String info = ((RespReply.Bulk) side.client().ask("INFO", "replication")).text();
        if (!side.master().name(field(info, "master_replid")).equals(side.name())) {
            throw new UserError(target + " does not follow " + side.master().address()
                    + ", or has no more than a part of its copy yet");
        }
        long last = Long.parseLong(field(info, "master_repl_offset"));
        while (side.target().where().offset() < last) {
            if (System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS / 2)) {
                throw new UserError(target + " is too far behind: is 'balsa migrate' running? Nothing has changed");
            }
            Thread.sleep(LOOK_MILLIS);
        }
    }

    private static String field(String info, String name) {
        String line = info.lines().filter(any -> any.startsWith(name + ":")).findFirst().orElse(":");
        return line.substring(line.indexOf(':') + 1).strip();
    }
}
