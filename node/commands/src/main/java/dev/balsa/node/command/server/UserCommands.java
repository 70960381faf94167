package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.SKIP_MONITOR;
import static dev.balsa.proto.command.CommandFlag.SKIP_SLOWLOG;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/** ACL users. The frontend serves the client commands; the group that stores users sees only BALSA subcommands. */
public final class UserCommands {
    public static final List<Command> TABLE = table(container("acl", -2)
            .of("server")
            .doc("6.0.0", "depends on the subcommand", "Inspects and manages ACL users.")
            .subs(
                    elsewhere("cat", -2, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .syntax("[category]")
                            .doc("6.0.0", "O(1)", "Lists the ACL categories, or the commands in one category."),
                    elsewhere("deluser", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                            .syntax("username...")
                            .doc("6.0.0", "O(1)", "Deletes users and closes their connections."),
                    elsewhere("dryrun", -4, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .syntax("username command [arg...]")
                            .doc("7.0.0", "O(1)", "Checks whether a user may run a command, without running it."),
                    elsewhere("genpass", -2, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .syntax("[bits:integer]")
                            .doc("6.0.0", "O(1)", "Generates a random password."),
                    elsewhere("getuser", 3, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .syntax("username")
                            .doc("6.0.0", "O(N), N = rules", "Returns the ACL rules of a user."),
                    elsewhere("help", 2, LOADING, STALE).of("server").doc("6.0.0", "O(1)", "Lists the subcommands."),
                    elsewhere("list", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .doc("6.0.0", "O(N), N = users", "Lists the users with their ACL rules."),
                    elsewhere("load", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .doc(
                                    "6.0.0",
                                    "O(N), N = users",
                                    "Replaces the cluster's users with those in the ACL file."),
                    elsewhere("log", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .syntax("[operation=(count:integer | RESET)]")
                            .doc("6.0.0", "O(N), N = entries", "Lists recent ACL denials."),
                    elsewhere("save", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                            .doc("6.0.0", "O(N), N = users", "Saves the users to the ACL file."),
                    elsewhere("setuser", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                            .syntax("username [rule...]")
                            .doc("6.0.0", "O(N), N = rules", "Creates or modifies a user."),
                    elsewhere("users", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .doc("6.0.0", "O(N), N = users", "Lists the user names."),
                    elsewhere("whoami", 2, NOSCRIPT, LOADING, STALE)
                            .of("server")
                            .doc("6.0.0", "O(1)", "Returns the user name of the connection.")));

    // Internal subcommands of BALSA, sent by frontends to groups.
    static final Row GETUSERS = read(
                    "getusers", 2, UserCommands::getUsers, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = users", "Returns the ACL users of the cluster.");
    static final Row SETUSERS = write(
                    "setusers", -3, UserCommands::setUsers, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = users", "Changes ACL users unless they were changed concurrently.");
    static final Row SETDBUSERS = write(
                    "setdbusers", -3, UserCommands::setUsers, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .requires(Feature.DATABASE_ACCESS)
            .doc("7.4.0", "O(N), N = users", "Changes ACL users, of which some are limited to databases.");

    private UserCommands() {}

    // BALSA SETUSERS version [name rules ...]: empty rules delete the user. Replies with whether the change took
    // effect, the version, and all users.
    private static void setUsers(Call call) {
        Args args = call.args();
        if (args.count() % 2 == 0) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        if (!call.readsInteger(2)) {
            return;
        }
        SharedUsers users = call.state().cluster().users();
        boolean done = call.number() == users.version();
        if (done) {
            TreeMap<String, String> changed = new TreeMap<>();
            for (int i = 3; i < args.count(); i += 2) {
                changed.put(args.text(i), args.text(i + 1));
            }
            users = users.with(changed);
            call.state().cluster(call.state().cluster().with(users));
        }
        call.reply().array(2 + 2L * users.rules().size());
        call.reply().integer(done ? 1 : 0);
        append(users, call.reply());
    }

    // BALSA GETUSERS: replies with the version, and the name and rules of each user.
    private static void getUsers(Call call) {
        SharedUsers users = call.state().cluster().users();
        call.reply().array(1 + 2L * users.rules().size());
        append(users, call.reply());
    }

    private static void append(SharedUsers users, RespWriter reply) {
        reply.integer(users.version());
        users.rules().forEach((name, rules) -> {
            reply.bulk(name.getBytes(StandardCharsets.ISO_8859_1));
            reply.bulk(rules.getBytes(StandardCharsets.ISO_8859_1));
        });
    }
}
