package dev.balsa.proxy.transaction;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Credentials;
import dev.balsa.proxy.frontend.Requests;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The commands of a transaction that no group executes, such as PUBLISH and CONFIG. They run one at a time after the
 * group's part. Messages to this client are deferred until EXEC is answered. Owned by the connection's event loop.
 */
final class InTransaction implements ReplySink {
    private static final String NO_MONITOR = "ERR MONITOR isn't allowed for DENY BLOCKING client";

    private final Client client;
    private final Requests requests;
    private final List<Command> commands;
    private final Runnable done;
    private int next;
    private boolean runs;

    /** A command and its reply. */
    static final class Command {
        private final CommandEntry entry;
        private final Args args;
        private byte[] reply = {};

        Command(CommandEntry entry, Args args) {
            this.entry = entry;
            this.args = args;
        }

        byte[] reply() {
            return reply;
        }
    }

    /** @param done called when all commands have been answered, possibly synchronously */
    InTransaction(Client client, Requests requests, List<Command> commands, Runnable done) {
        this.client = client;
        this.requests = requests;
        this.commands = commands;
        this.done = done;
    }

    static boolean serves(CommandEntry entry) {
        return switch (entry.kind()) {
            case SESSION, USERS, PUBSUB, ADMIN -> true;
            // Commands that only report on scripts and functions neither read nor write data.
            case ALL_GROUPS, ANY_GROUP ->
                !entry.spec().isWrite() && !entry.spec().isReadOnly();
            case SEARCH -> entry.name().equals("ft.info");
            case TRANSACTION, KEYED, SPLIT, ONLY_GROUP, LABELS -> false;
        };
    }

    /** Returns whether the command reads the documents of an index. */
    static boolean searches(CommandEntry entry) {
        return entry.kind() == CommandEntry.Kind.SEARCH
                && !entry.name().equals("ft.info")
                && !entry.name().equals("ft._list");
    }

    /** Returns the account that applies after the command has executed. */
    static Account accountAfter(Args args, Account before, Users users) {
        Credentials given = Credentials.of(args);
        Account after = given == null ? null : users.authenticate(given.user(), args.copy(given.passwordAt()));
        return after == null ? before : after;
    }

    void start() {
        client.outbox().holdPushes();
        resume();
    }

    private void resume() {
        if (runs) {
            // A synchronous reply: the loop below continues.
            return;
        }
        runs = true;
        int begun = next - 1;
        while (next < commands.size() && begun != next && !client.closed()) {
            begun = next;
            run(commands.get(next));
        }
        runs = false;
        if (next == commands.size() || client.closed()) {
            done.run();
            client.outbox().releasePushes();
        }
    }

    private void run(Command command) {
        CommandEntry entry = command.entry;
        switch (entry.name()) {
            case "unwatch" -> take(ok());
            case "monitor" -> take(ReplyBytes.error(NO_MONITOR));
            // Commands do not block within a transaction, so WAIT reports the current state immediately.
            case "wait" -> requests.within(entry, Args.of("WAIT", command.args.text(1), shortest(command, 2)), this);
            case "waitaof" ->
                requests.within(
                        entry,
                        Args.of("WAITAOF", command.args.text(1), command.args.text(2), shortest(command, 3)),
                        this);
            default -> requests.within(entry, command.args, this);
        }
    }

    /** Returns the shortest timeout in place of a valid one. An invalid one stays, so that the command refuses it. */
    private static String shortest(Command command, int timeout) {
        long millis = command.args.number(timeout);
        return millis < 0 || millis > Long.MAX_VALUE - System.currentTimeMillis() ? command.args.text(timeout) : "1";
    }

    private static byte[] ok() {
        return "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    }

    private void take(byte[] reply) {
        commands.get(next).reply = reply;
        next++;
        resume();
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        finished(pending, Arrays.copyOfRange(bytes, offset, offset + length));
    }

    @Override
    public void refused(Pending pending, Refusal refusal, Args args) {
        finished(pending, ReplyBytes.error(refusal.errorLine()));
    }

    @Override
    public void unknown(Pending pending, String reason) {
        finished(pending, ReplyBytes.error("ERR the outcome is unknown: " + reason));
    }

    private void finished(Pending pending, byte[] reply) {
        CommandEntry entry = pending.entry();
        long nanos = client.loop().turnNanos() - pending.startedNanos();
        boolean failed = reply.length > 0 && reply[0] == '-';
        client.loop().stats().called(entry.index(), Math.max(0, nanos), failed);
        if (failed) {
            client.frontend()
                    .stats()
                    .error(reply, 0, reply.length, client.session().isFrontend());
        }
        pending.end();
        take(reply);
    }
}
