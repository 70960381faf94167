package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Mode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The clients in MONITOR mode. Each receives one line, in redis-server's format, for every command of a client;
 * passwords are redacted. A process with monitors on a non-cluster port renews a lease at all other processes, which
 * send their lines while it lasts. Thread-safe. Without monitors, the cost per command is one check of a flag.
 */
public final class Monitors {
    /** The queries between processes: renew the lease, and deliver a line. */
    public static final String LEASE = "MONITOR";

    public static final String LINE = "MONITORED";
    private static final int RENEW_SECONDS = 1;
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Frontend frontend;
    private final List<Client> monitors = new CopyOnWriteArrayList<>();
    private volatile boolean any;
    private volatile boolean leased;
    private volatile long leasedNanos;

    Monitors(Frontend frontend) {
        this.frontend = frontend;
    }

    public boolean none() {
        return !any;
    }

    /** The result completes when all processes report their commands to the client. */
    public synchronized CompletableFuture<?> add(Client client) {
        monitors.add(client);
        any = true;
        return renew(client);
    }

    private CompletableFuture<?> renew(Client client) {
        if (!frontend.isClustered() || client.session().mode() != Mode.PLAIN || !monitors.contains(client)) {
            return CompletableFuture.completedFuture(List.of());
        }
        var _ = client.loop()
                .loop()
                .schedule(
                        () -> {
                            var _ = renew(client);
                        },
                        RENEW_SECONDS,
                        TimeUnit.SECONDS);
        return frontend.askOthers(2, RequestBytes.words(LEASE), true);
    }

    public synchronized void remove(Client client) {
        monitors.remove(client);
        any = leased || !monitors.isEmpty();
    }

    /** Called when another process has monitors. */
    public synchronized void lease() {
        leasedNanos = System.nanoTime();
        leased = true;
        any = true;
    }

    private synchronized void expireLease() {
        leased = leased && System.nanoTime() - leasedNanos < LEASE_NANOS;
        any = leased || !monitors.isEmpty();
    }

    /** Delivers the line of another process. */
    public void received(byte[] line) {
        monitors.stream()
                .filter(monitor -> monitor.session().mode() == Mode.PLAIN)
                .forEach(monitor -> monitor.outbox().pushFromAnyThread(line));
    }

    /** Publishes a command that {@code client} executed in {@code database}. */
    public void publish(Client client, CommandEntry entry, Args args, int database) {
        boolean silent = entry.spec().has(CommandFlag.ADMIN) || entry.spec().has(CommandFlag.SKIP_MONITOR);
        if (!silent || entry.runsScript()) {
            publish(client.peer().address(), client.session().isFrontend(), args, database);
        }
    }

    /** Publishes a command that a script has called. */
    public void publishScriptCommand(Args args, int database) {
        publish("lua", false, args, database);
    }

    /** @param forwarded true if another process has already reported the command */
    private void publish(String caller, boolean forwarded, Args args, int database) {
        byte[] line = line(caller, args, database).getBytes(StandardCharsets.ISO_8859_1);
        for (Client monitor : monitors) {
            if (!forwarded || monitor.session().mode() == Mode.CLUSTER) {
                monitor.outbox().pushFromAnyThread(line);
            }
        }
        if (leased) {
            expireLease();
        }
        if (leased && !forwarded) {
            var _ = frontend.askOthers(2, RequestBytes.words(LINE, line), false);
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
