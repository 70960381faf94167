package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The clients in MONITOR mode. Each receives one line, in redis-server's format, for every command of a client of this
 * process; passwords are redacted. Thread-safe. Without monitors, the cost per command is one check of an empty list.
 */
public final class Monitors {
    private final List<Client> monitors = new CopyOnWriteArrayList<>();

    public boolean none() {
        return monitors.isEmpty();
    }

    public void add(Client client) {
        monitors.add(client);
    }

    public void remove(Client client) {
        monitors.remove(client);
    }

    /** Publishes a command that {@code client} executed in {@code database}. */
    public void publish(Client client, CommandEntry entry, Args args, int database) {
        boolean silent = entry.spec().has(CommandFlag.ADMIN) || entry.spec().has(CommandFlag.SKIP_MONITOR);
        if (!silent || entry.runsScript()) {
            publish(client.peer().address(), args, database);
        }
    }

    /** Publishes a command that a script has called. */
    public void publishScriptCommand(Args args, int database) {
        publish("lua", args, database);
    }

    private void publish(String caller, Args args, int database) {
        byte[] line = line(caller, args, database).getBytes(StandardCharsets.ISO_8859_1);
        for (Client monitor : monitors) {
            monitor.outbox().pushFromAnyThread(line);
        }
    }

    private static String line(String caller, Args args, int database) {
        Instant now = Instant.now();
        StringBuilder line = new StringBuilder(64 + args.end() - args.start());
        line.append('+').append(now.getEpochSecond()).append('.');
        String fraction = Long.toString(1_000_000 + now.getNano() / 1000);
        line.append(fraction, 1, fraction.length());
        line.append(" [").append(database).append(' ').append(caller).append(']');
        for (int i = 0; i < args.count(); i++) {
            line.append(' ');
            quote(line, Secrets.isOne(args, i) ? Secrets.SHOWN : args.text(i));
        }
        return line.append("\r\n").toString();
    }

    /** Equivalent to Redis' sdscatrepr; {@code text} is Latin-1. */
    private static void quote(StringBuilder line, String text) {
        line.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\\', '"' -> line.append('\\').append(c);
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                case 0x07 -> line.append("\\a");
                case '\b' -> line.append("\\b");
                default -> {
                    if (c >= ' ' && c <= '~') {
                        line.append(c);
                    } else {
                        line.append(String.format(Locale.ROOT, "\\x%02x", (int) c));
                    }
                }
            }
        }
        line.append('"');
    }
}
