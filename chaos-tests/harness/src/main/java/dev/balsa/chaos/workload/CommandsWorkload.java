package dev.balsa.chaos.workload;

import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.workload.Marks.Mark;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs every command with unusual arguments on a few shared keys: directly, in MULTI and in scripts. */
final class CommandsWorkload extends MarkingWorkload {
    /** Runs the commands in ARGV, each of which is preceded by its number of words. */
    private static final String SCRIPT = """
            redis.call('rpush', KEYS[1], ARGV[1])
            local said, i = {}, 2
            while ARGV[i] do
              local last = i + tonumber(ARGV[i])
              said[#said + 1] = redis.call(unpack(ARGV, i + 1, last))
              i = last + 1
            end
            return said""";

    private static final int AT_ONCE_MAX = 4;

    private final Map<String, Value> names = new HashMap<>();
    private @Nullable RandomCommands commands;

    CommandsWorkload() {
        super(RandomCommands.TAG);
    }

    @Override
    public Operation next(Random random, int number) {
        if (commands == null) {
            commands = new RandomCommands(random);
        }
        return switch (random.nextInt(25)) {
            case 0 -> marks.read();
            case 1, 2, 3, 4 -> transaction(marks.next(), some(commands, random), random.nextInt(AT_ONCE_MAX));
            case 5, 6, 7, 8, 9 -> script(marks.next(), some(commands, random), random.nextBoolean());
            default -> alone(commands.next().toArray(String[]::new));
        };
    }

    private static List<String[]> some(RandomCommands commands, Random random) {
        List<String[]> some = new ArrayList<>();
        for (int i = 1 + random.nextInt(AT_ONCE_MAX); i > 0; i--) {
            some.add(commands.next().toArray(String[]::new));
        }
        return some;
    }

    private Operation alone(String[] command) {
        // The names are interned because a long history has millions of them.
        Value name = names.computeIfAbsent(command[0].toLowerCase(Locale.ROOT), Value::word);
        return new Operation("run", name, client -> {
            AnyCommand.send(client, command);
            return name;
        });
    }

    private static Operation transaction(Mark mark, List<String[]> commands, int before) {
        return new Operation("add", mark.value(), client -> {
            client.read("MULTI");
            for (int i = 0; i < commands.size(); i++) {
                if (i == Math.min(before, commands.size() - 1)) {
                    queue(client, "RPUSH", mark.list(), mark.number());
                }
                queue(client, commands.get(i));
            }
            execute(client, commands);
            return mark.value();
        });
    }

    /** Queues a command. If it is rejected, EXEC aborts the transaction. */
    private static void queue(Client client, String... command) throws IOException, Refused {
        try {
            client.read(command);
        } catch (Refused refused) {
            if (AnyCommand.isUnserved(refused)) {
                throw refused;
            }
        }
    }

    private static void execute(Client client, List<String[]> commands) throws IOException, Refused {
        String[] all = commands.stream().flatMap(Stream::of).toArray(String[]::new);
        try {
            AnyCommand.checked(client, client.write("EXEC"), all);
        } catch (Refused refused) {
            boolean aborted =
                    refused.reason().startsWith("EXECABORT") || refused.reason().startsWith("CROSSSLOT");
            throw aborted ? new Refused("") : refused;
        } catch (SocketTimeoutException late) {
            throw AnyCommand.unanswered(late, all);
        }
    }

    private static Operation script(Mark mark, List<String[]> commands, boolean throwing) {
        String text = throwing ? SCRIPT : SCRIPT.replace("redis.call(unpack", "redis.pcall(unpack");
        List<String> words = new ArrayList<>(List.of("EVAL", text, "1", mark.list(), mark.number()));
        for (String[] command : commands) {
            words.add(Integer.toString(command.length));
            words.addAll(List.of(command));
        }
        return marking(mark, words.toArray(String[]::new));
    }
}
