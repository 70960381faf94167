package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Completes a migration: pauses the source's writers, waits until the target has applied the last write, fences the
 * source, and enables writes on the target. A failure before the last step changes nothing. Used by one thread.
 */
public record Cutover(
        SourceAddress source, ConnectOptions access, IndexCopy search, MigrationTarget target, Consumer<String> out) {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_MILLIS = 5_000;
    private static final int LOOK_MILLIS = 2;
    /** An unattainable number of replicas, so that the old master rejects writes from clients that have not moved. */
    private static final String NEVER = "1000000";

    private static final String FENCE = "min-replicas-to-write";

    /** With a lag of 0, Redis ignores the fence. */
    private static final String LAG = "min-replicas-max-lag";

    private static final String PROBE = "balsa-migrate-probe-";

    /**
     * One master of the source.
     *
     * @param name the target's name for its stream
     * @param fence its original min-replicas-to-write
     * @param lag its original min-replicas-max-lag
     */
    private record Side(
            SourceMaster master, RespClient client, MigrationTarget target, String name, String fence, String lag) {
        RespReply ask(String... words) throws IOException {
            return master.address().ask(client, words);
        }
    }

    public void run() throws IOException, InterruptedException {
        List<Side> sides = new ArrayList<>();
        try (SourceMasters masters = new SourceMasters(source, access)) {
            for (SourceMaster master : masters.ask()) {
                RespClient client = master.address().open(access, TIMEOUT_MILLIS);
                MigrationTarget mine = target.of(master);
                sides.add(new Side(
                        master,
                        client,
                        mine,
                        mine.where().id(),
                        setting(master, client, FENCE),
                        setting(master, client, LAG)));
                requirePrimary(sides.getLast());
            }
            // The indexes are created last, so an obstacle must be found before anything changes.
            var _ = search.read();
            if (sides.stream().anyMatch(side -> side.name().isEmpty())) {
                resume(sides);
            } else {
                run(sides);
            }
            search.run(target, out);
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
                side.ask("CLIENT", "PAUSE", Long.toString(PAUSE_MILLIS), "WRITE");
            }
            for (Side side : sides) {
                await(side, since);
            }
            fence(sides, since);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
            out.accept(target + " accepts writes now, after a pause of " + millis + " ms; " + source
                    + " refuses them (min-replicas-to-write)");
        } finally {
            for (Side side : sides) {
                side.ask("CLIENT", "UNPAUSE");
            }
        }
        for (Side side : sides) {
            persistFence(side);
        }
    }

    /** Completes an interrupted cutover. Some groups already accept writes, and the others have all data. */
    private void resume(List<Side> sides) throws IOException {
        if (!target.isFollowing()
                || !sides.stream().allMatch(side -> side.fence().equals(NEVER))) {
            throw new UserError(target + " has no migration in progress: start one with 'balsa migrate'");
        }
        target.end();
        out.accept(target + " accepts writes now");
    }

    private static String setting(SourceMaster master, RespClient client, String name) throws IOException {
        client.send(RespClient.words("CONFIG", "GET", name));
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line)) {
            throw new UserError(master.address().refusal(line).getMessage() + ". The source cannot be fenced without"
                    + " CONFIG: stop its writers, run 'balsa migrate verify', then 'balsa migrate abort'");
        }
        return reply instanceof RespReply.Array(var items)
                        && items.size() == 2
                        && items.get(1) instanceof RespReply.Bulk value
                ? value.text()
                : "0";
    }

    /** Fencing a replica would not stop any writer. */
    private static void requirePrimary(Side side) throws IOException {
        String info = ((RespReply.Bulk) side.ask("INFO", "replication")).text();
        if (!field(info, "role").equals("master")) {
            throw new UserError(side.master().address() + " is a replica, and its primary accepts the writes: give"
                    + " 'balsa migrate finish' the primary's address, " + field(info, "master_host") + ":"
                    + field(info, "master_port") + ". Nothing has changed");
        }
        String probed = probe(side);
        if (probed.startsWith("NOPERM")) {
            throw new UserError(side.master().address().refusal(probed).getMessage()
                    + ": the fence is tested with a DEL of a nonexistent key. Nothing has changed");
        }
    }

    /** Tries a write that changes nothing; returns its error, or the empty string. */
    private static String probe(Side side) throws IOException {
        BitSet slots =
                side.master().isAlone() ? null : Slots.parse(side.master().slots());
        String key = PROBE + UUID.randomUUID();
        while (slots != null && !slots.get(Slots.slot(MigrationTarget.word(key), 0, key.length()))) {
            key = PROBE + UUID.randomUUID();
        }
        side.client().send(RespClient.words("DEL", key));
        return side.client().receive() instanceof RespReply.Error(String line) ? line : "";
    }

    private void persistFence(Side side) throws IOException {
        side.client().send(RespClient.words("CONFIG", "REWRITE"));
        if (side.client().receive() instanceof RespReply.Error(String line)) {
            out.accept("a restart of " + side.master().address() + " would remove the fence (" + line + "): set "
                    + FENCE + " " + NEVER + " in its configuration");
        }
    }

    /** Fences the source before the target accepts writes. Otherwise clients that have not moved would lose writes. */
    private void fence(List<Side> sides, long since) throws IOException, InterruptedException {
        try {
            for (Side side : sides) {
                if (side.lag().equals("0")) {
                    side.ask("CONFIG", "SET", LAG, "10");
                }
                side.ask("CONFIG", "SET", FENCE, NEVER);
            }
            for (Side side : sides) {
                if (!probe(side).startsWith("NOREPLICAS")) {
                    throw new UserError(side.master().address() + " does not refuse writes in spite of " + FENCE
                            + ". Nothing has changed");
                }
                // The pause may have ended before the fence took effect.
                await(side, since);
            }
            target.end(sides.getFirst().name());
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (target.where().id().isEmpty()) {
                throw new UserError(target + " accepts writes in only some of its groups, and " + source
                        + " refuses them: run the same command again. " + e.getMessage());
            }
            for (Side side : sides) {
                side.ask("CONFIG", "SET", FENCE, side.fence());
                side.ask("CONFIG", "SET", LAG, side.lag());
            }
            throw e;
        }
    }

    /** Waits until the target has applied the master's last write. */
    private void await(Side side, long since) throws IOException, InterruptedException {
        String info = ((RespReply.Bulk) side.ask("INFO", "replication")).text();
        if (!side.master().name(field(info, "master_replid")).equals(side.name())) {
            throw new UserError(
                    target + " does not follow " + side.master().address() + ", or has not finished the initial copy");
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
        String line = info.lines()
                .filter(any -> any.startsWith(name + ":"))
                .findFirst()
                .orElse(":");
        return line.substring(line.indexOf(':') + 1).strip();
    }
}
