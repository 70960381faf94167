package dev.balsa.proxy.command;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Plan;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.UserReads;
import dev.balsa.proxy.route.GroupCall;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * ACL SETUSER, DELUSER, LOAD and SAVE. The cluster's users are stored in the metadata group. A change is computed
 * locally and written with compare-and-set; after a conflict it is recomputed. The reply is sent once the change is
 * committed and in effect in all running processes. Stateless; runs on the connection's event loop.
 */
public final class UserChanges {
    private static final int TRIES_MAX = 32;
    private static final String BUSY = "ERR too many concurrent changes to ACL users; try again";

    private UserChanges() {}

    /** Executes the command and replies to {@code pending}. */
    public static void run(Client client, Pending pending, Args args) {
        Users users = client.frontend().users();
        List<String> words =
                IntStream.range(2, args.count()).mapToObj(args::text).toList();
        Consumer<Plan.Change> done = change -> reply(client, pending, change);
        switch (pending.entry().name()) {
            case "acl|setuser" ->
                new Attempt(client, pending, () -> users.planSet(words.get(0), words.subList(1, words.size())), done)
                        .start();
            case "acl|deluser" -> new Attempt(client, pending, () -> users.planDelete(words), done).start();
            case "acl|load" -> new AclFile(client, pending).load();
            default -> new AclFile(client, pending).save();
        }
    }

    private static void reply(Client client, Pending pending, Plan.Change change) {
        var out = client.loop().writer(pending.protocol());
        if (pending.entry().name().equals("acl|deluser")) {
            out.integer(change.deleted());
        } else {
            out.ok();
        }
        pending.reply(out.array(), 0, out.length());
    }

    /** One change, retried until it is committed. */
    static final class Attempt {
        private final Client client;
        private final Pending pending;
        private final Supplier<Plan> plan;
        private final Consumer<Plan.Change> done;
        private int tries;

        /** @param done called when the change is in effect; a failure is the reply to {@code pending} */
        Attempt(Client client, Pending pending, Supplier<Plan> plan, Consumer<Plan.Change> done) {
            this.client = client;
            this.pending = pending;
            this.plan = plan;
            this.done = done;
        }

        void start() {
            if (++tries > TRIES_MAX) {
                router().fail(pending, BUSY);
                return;
            }
            switch (plan.get()) {
                case Plan.Refused(String line) -> router().fail(pending, line);
                case Plan.Change change -> write(change);
            }
        }

        private Router router() {
            return client.loop().router(Mode.PLAIN);
        }

        private void write(Plan.Change change) {
            Args command = RequestBytes.request(change.command());
            CommandEntry entry = client.frontend().commands().find(command);
            if (entry == null) {
                router().fail(pending, "ERR this cluster does not support such ACL users yet");
                return;
            }
            GroupCall.send(router(), pending, UserReads.GROUP, entry, command, reply -> written(change, reply));
        }

        private void written(Plan.Change change, byte[] reply) {
            List<RespReply> items =
                    RespReply.parse(reply) instanceof RespReply.Array(List<RespReply> all) ? all : List.of();
            if (!client.frontend().users().takeOutcome(change, items)) {
                start();
                return;
            }
            var _ = client.frontend()
                    .userReads()
                    .inOtherProcesses()
                    .thenRunAsync(() -> done.accept(change), client.loop().loop());
        }
    }
}
