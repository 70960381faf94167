package dev.balsa.proxy.command;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.Client;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The filters of CLIENT LIST and CLIENT KILL, which must all match. NOT- before a filter negates it. A repeated filter
 * replaces the earlier one, except that those of NOT-ID add up.
 */
final class ClientFilter {
    private static final Set<String> TEXT_FIELDS = Set.of("addr", "laddr", "name", "lib-name", "lib-ver");
    private static final String FILTER_NAME =
            "(?i)(not-)?(id|skipme|type|user|maxage|idle|db|flags|ip|capa|" + String.join("|", TEXT_FIELDS) + ")";

    private final Asker asking;
    private final Args args;
    private final Map<String, Predicate<Client>> filters = new LinkedHashMap<>();
    private final boolean kills;
    private boolean skipsSelf;
    private String error = "";

    private ClientFilter(Asker asking, Args args, boolean kills) {
        this.asking = asking;
        this.args = args;
        this.kills = kills;
        skipsSelf = kills;
    }

    /** Returns the clients selected by the arguments from index 2, or null after writing an error reply. */
    static @Nullable List<Client> select(Asker asking, Args args, boolean kills, RespWriter reply) {
        ClientFilter filter = new ClientFilter(asking, args, kills);
        for (int i = 2; i < args.count() && filter.error.isEmpty(); ) {
            i = filter.read(i);
        }
        if (!filter.error.isEmpty()) {
            reply.error(filter.error);
            return null;
        }
        return asking.select(filter.filters.values().stream()
                .reduce(c -> c.id() != asking.id() || !filter.skipsSelf, Predicate::and));
    }

    /** Returns the position of the next filter. */
    private int read(int i) {
        String word = args.text(i).toLowerCase(Locale.ROOT);
        String name = word.replaceFirst("^not-(?!maxage|idle|skipme)", "");
        int next = i + 2;
        while (name.equals("id") && next < args.count() && args.number(next) != Long.MIN_VALUE) {
            next++;
        }
        Predicate<Client> filter = i + 1 == args.count()
                ? refused(SessionCommands.SYNTAX_ERROR)
                : name.equals("id") ? ids(i + 1, next) : filter(name, i + 1);
        filters.merge(
                word,
                word.equals(name) ? filter : filter.negate(),
                (earlier, later) -> word.equals("not-id") ? earlier.and(later) : later);
        return next;
    }

    private Predicate<Client> ids(int from, int to) {
        Set<Long> ids = IntStream.range(from, to).mapToObj(args::number).collect(Collectors.toSet());
        if (kills && ids.stream().anyMatch(id -> id <= 0)) {
            return refused("ERR client-id should be greater than 0");
        }
        boolean malformed = ids.contains(Long.MIN_VALUE)
                || to < args.count() && !args.text(to).matches(FILTER_NAME);
        return malformed && !kills ? refused("ERR Invalid client ID") : c -> ids.contains(c.id());
    }

    private Predicate<Client> filter(String name, int at) {
        String value = args.text(at);
        long number = args.number(at);
        return switch (name) {
            case "skipme" -> {
                skipsSelf = args.is(at, "YES");
                yield skipsSelf || args.is(at, "NO") ? _ -> true : refused(SessionCommands.SYNTAX_ERROR);
            }
            case "type" ->
                ClientCommands.isType(value)
                        ? c -> ClientCommands.isOfType(c, value)
                        : refused("ERR Unknown client type '" + args.cText(at) + "'");
            case "user" ->
                asking.frontend().users().find(value) == null
                        ? refused("ERR No such user '" + args.cText(at) + "'")
                        : c -> c.session().account().name().equals(value);
            case "maxage", "idle" ->
                number == Long.MIN_VALUE
                        ? refused("ERR " + name + " is not an integer or out of range")
                        : number <= 0
                                ? refused("ERR " + name + " should be greater than 0")
                                : c -> Long.parseLong(field(c, name.equals("idle") ? name : "age")) >= number;
            case "db" ->
                number < 0
                        ? refused("ERR DB is not an integer or out of range")
                        : c -> c.session().database() == number;
            case "flags" -> c -> value.chars().allMatch(flag -> field(c, name).indexOf(flag) >= 0);
            case "ip" ->
                c -> c.peer().address().replaceAll("^\\[|]?:[0-9]+$", "").equals(value);
            case "capa" -> _ -> false;
            default ->
                TEXT_FIELDS.contains(name) ? c -> field(c, name).equals(value) : refused(SessionCommands.SYNTAX_ERROR);
        };
    }

    private static String field(Client client, String name) {
        if (name.endsWith("addr")) {
            return name.equals("addr") ? client.peer().address() : client.peer().localAddress();
        }
        String line = client.info();
        return line.substring(line.indexOf(" " + name + "=") + name.length() + 2)
                .split("[ \n]", 2)[0];
    }

    private Predicate<Client> refused(String line) {
        error = line;
        return _ -> false;
    }
}
