package dev.balsa.proxy.command;

import dev.balsa.proto.acl.Categories;
import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.AclLog;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Rejections;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The ACL subcommands that do not change users; see {@link UserChanges} for the others. Stateless; runs on the
 * connection's event loop.
 */
final class AclCommands {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int PASSWORD_BITS = 256;
    private static final int PASSWORD_MAX_BITS = 4096;
    static final int LOG_ENTRIES = 10;

    private static final List<String> HELP = List.of(
            "ACL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
            "CAT [<category>]",
            "    List all commands that belong to <category>, or all command categories",
            "    when no category is specified.",
            "DELUSER <username> [<username> ...]",
            "    Delete a list of users.",
            "DRYRUN <username> <command> [<arg> ...]",
            "    Returns whether the user can execute the given command without executing the command.",
            "GETUSER <username>",
            "    Get the user's details.",
            "GENPASS [<bits>]",
            "    Generate a secure 256-bit user password. The optional `bits` argument can",
            "    be used to specify a different size.",
            "LIST",
            "    Show users details in config file format.",
            "LOAD",
            "    Reload users from the ACL file.",
            "LOG [<count> | RESET]",
            "    Show the ACL log entries.",
            "SAVE",
            "    Save the current config to the ACL file.",
            "SETUSER <username> <attribute> [<attribute> ...]",
            "    Create or modify a user with the specified attributes.",
            "USERS",
            "    List all the registered usernames.",
            "WHOAMI",
            "    Return the current connection username.",
            "HELP",
            "    Prints this help.");

    private AclCommands() {}

    static void run(Client client, CommandEntry entry, Args args, RespWriter reply) {
        switch (entry.name()) {
            case "acl|whoami" -> text(client.session().account().name(), reply);
            case "acl|users" -> {
                Collection<Account> all = client.frontend().users().all();
                reply.array(all.size());
                all.forEach(account -> text(account.name(), reply));
            }
            case "acl|list" -> {
                Collection<Account> all = client.frontend().users().all();
                reply.array(all.size());
                all.forEach(account ->
                        text("user " + account.name() + " " + account.user().rules(), reply));
            }
            case "acl|getuser" -> getUser(client, args, reply);
            case "acl|cat" -> categories(client, args, reply);
            case "acl|genpass" -> generatePassword(args, reply);
            case "acl|dryrun" -> dryRun(client, args, reply);
            default -> {
                reply.array(HELP.size());
                HELP.forEach(reply::simple);
            }
        }
    }

    /** Writes a Latin-1 string, one byte per char. */
    static void text(String latin, RespWriter reply) {
        byte[] bytes = latin.getBytes(StandardCharsets.ISO_8859_1);
        reply.bulk(bytes, 0, bytes.length);
    }

    private static void getUser(Client client, Args args, RespWriter reply) {
        Account account = client.frontend().users().find(args.text(2));
        if (account == null) {
            reply.nil();
            return;
        }
        User user = account.user();
        List<User.Shown> selectors = user.shownSelectors();
        boolean withDatabases = user.limitsDatabases();
        reply.map(withDatabases ? 7 : 6);
        reply.bulk("flags");
        reply.set(user.flags().size());
        user.flags().forEach(reply::bulk);
        reply.bulk("passwords");
        reply.array(user.passwords().size());
        user.passwords().forEach(reply::bulk);
        selector(selectors.getFirst(), withDatabases, reply);
        reply.bulk("selectors");
        reply.array(selectors.size() - 1L);
        for (User.Shown selector : selectors.subList(1, selectors.size())) {
            reply.map(withDatabases ? 4 : 3);
            selector(selector, withDatabases, reply);
        }
    }

    /** @param withDatabases false for a user that Redis can express, whose reply is that of Redis */
    private static void selector(User.Shown selector, boolean withDatabases, RespWriter reply) {
        reply.bulk("commands");
        text(selector.commands(), reply);
        reply.bulk("keys");
        text(selector.keys(), reply);
        reply.bulk("channels");
        text(selector.channels(), reply);
        if (withDatabases) {
            reply.entry("databases", selector.databases());
        }
    }

    private static void categories(Client client, Args args, RespWriter reply) {
        if (args.count() == 2) {
            reply.array(Categories.ALL.size());
            Categories.ALL.forEach(reply::bulk);
            return;
        }
        if (args.count() > 3) {
            SessionCommands.tooMany("ACL", args, reply);
            return;
        }
        String name = args.text(2).toLowerCase(Locale.ROOT);
        if (!Categories.ALL.contains(name)) {
            reply.error("ERR Unknown category '" + Rejections.shown(args, 2) + "'");
            return;
        }
        List<String> found = client.frontend().commands().entries().stream()
                .filter(entry -> entry.spec().categories().contains(name))
                .map(CommandEntry::name)
                .toList();
        reply.array(found.size());
        found.forEach(reply::bulk);
    }

    private static void generatePassword(Args args, RespWriter reply) {
        long bits = args.count() > 2 ? args.number(2) : PASSWORD_BITS;
        if (args.count() > 3) {
            SessionCommands.tooMany("ACL", args, reply);
        } else if (bits == Long.MIN_VALUE) {
            reply.error(SessionCommands.NOT_AN_INTEGER);
        } else if (bits <= 0 || bits > PASSWORD_MAX_BITS) {
            reply.error("ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
                    + " number up to " + PASSWORD_MAX_BITS);
        } else {
            StringBuilder password = new StringBuilder();
            for (long digits = (bits + 3) / 4; digits > 0; digits--) {
                password.append(Character.forDigit(RANDOM.nextInt(16), 16));
            }
            reply.bulk(password.toString());
        }
    }

    private static void dryRun(Client client, Args args, RespWriter reply) {
        Account account = client.frontend().users().find(args.text(2));
        if (account == null) {
            reply.error("ERR User '" + args.cText(2) + "' not found");
            return;
        }
        Args asked = RequestBytes.tail(args, 3);
        CommandEntry entry = client.frontend().commands().find(asked);
        if (entry == null) {
            reply.error("ERR Command '" + args.cText(3) + "' not found");
            return;
        }
        if (!entry.spec().accepts(asked.count())) {
            reply.error("ERR wrong number of arguments for '" + entry.name() + "' command");
            return;
        }
        Denial denial = account.user().check(entry, asked, client.session().database());
        if (denial == null) {
            reply.ok();
        } else {
            text(denial.fullMessage(account.name(), entry.name(), asked.text(denial.at())), reply);
        }
    }

    static void log(AclLog log, Args args, RespWriter reply) {
        long count = LOG_ENTRIES;
        if (args.count() > 3) {
            SessionCommands.tooMany("ACL", args, reply);
            return;
        }
        if (args.count() == 3 && args.is(2, "RESET")) {
            log.reset();
            reply.ok();
            return;
        }
        if (args.count() == 3) {
            count = args.number(2);
            if (count == Long.MIN_VALUE) {
                reply.error(SessionCommands.NOT_AN_INTEGER);
                return;
            }
        }
        List<AclLog.Entry> entries = log.newest(count);
        long now = System.currentTimeMillis();
        reply.array(entries.size());
        entries.forEach(entry -> logged(entry, now, reply));
    }

    private static void logged(AclLog.Entry entry, long nowMillis, RespWriter reply) {
        reply.map(10);
        reply.entry("count", entry.count());
        reply.entry("reason", entry.reason().shown());
        reply.entry("context", entry.context());
        reply.bulk("object");
        text(entry.object(), reply);
        reply.bulk("username");
        text(entry.user(), reply);
        reply.bulk("age-seconds");
        reply.real((nowMillis - entry.updatedMillis()) / 1000.0);
        reply.bulk("client-info");
        text(entry.client(), reply);
        reply.entry("entry-id", entry.id());
        reply.entry("timestamp-created", entry.createdMillis());
        reply.entry("timestamp-last-updated", entry.updatedMillis());
    }
}
