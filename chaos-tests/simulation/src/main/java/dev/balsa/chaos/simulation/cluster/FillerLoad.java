package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.disk.TierDisk;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Strings and a long list for the disk tier to move, and clients that read them and rewrite them with the same content.
 * Every read must return that content, and the run must have moved values to a tier and read some back.
 */
final class FillerLoad extends Sessions {
    private static final String LIST = "filler:list";
    private static final int ELEMENTS = 64;
    private static final int ELEMENT_BYTES = 600;
    private static final int TAGS = 8;
    private static final int FEW_STRINGS = 16;
    private static final int SHORT_BYTES = 100;
    private static final int LONG_BYTES = 32 << 10;

    // Scripts create the data, because the simulated network would take long to carry it.
    private static final String FILL_STRINGS =
            "for _, key in ipairs(KEYS) do redis.call('set', key, key .. string.rep('.', ARGV[1])) end";
    private static final String FILL_LIST = "redis.call('del', KEYS[1]) for i = 0, ARGV[1] - 1 do"
            + " redis.call('rpush', KEYS[1], i .. string.rep('.', ARGV[2])) end";

    private final int strings;
    private final int stringBytes;

    FillerLoad(Plan plan, Cluster cluster, TierLayout layout) {
        super(plan, cluster);
        stringBytes = layout.hasSmallNodes() ? LONG_BYTES : SHORT_BYTES;
        strings = layout.hasSmallNodes() ? TierLayout.SMALL_BYTES / LONG_BYTES : FEW_STRINGS;
    }

    private static String key(int number) {
        return "{filler" + number % TAGS + "}:" + number;
    }

    private static String element(int index) {
        return index + ".".repeat(ELEMENT_BYTES);
    }

    @Override
    public void start() throws InterruptedException {
        for (int tag = 0; tag < TAGS; tag++) {
            List<String> keys = IntStream.iterate(tag, number -> number < strings, number -> number + TAGS)
                    .mapToObj(FillerLoad::key)
                    .toList();
            String[] command = Stream.of(
                            List.of("EVAL", FILL_STRINGS, Integer.toString(keys.size())),
                            keys,
                            List.of(Integer.toString(stringBytes)))
                    .flatMap(List::stream)
                    .toArray(String[]::new);
            insist("the filler must be written", command);
        }
        insist(
                "the filler must be written",
                "EVAL",
                FILL_LIST,
                "1",
                LIST,
                Integer.toString(ELEMENTS),
                Integer.toString(ELEMENT_BYTES));
        super.start();
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            while (random.nextInt(30) > 0 && proceed()) {
                int number = random.nextInt(strings);
                int index = random.nextInt(ELEMENTS);
                String _ = switch (random.nextInt(4)) {
                    case 0 -> readString(session, number);
                    case 1 -> expect(session, length(number), "SETRANGE", key(number), "0", key(number));
                    case 2 -> expect(session, element(index), "LINDEX", LIST, Integer.toString(index));
                    default -> expect(session, "OK", "LSET", LIST, Integer.toString(index), element(index));
                };
            }
        }
    }

    private long length(int number) {
        return (long) key(number).length() + stringBytes;
    }

    /** Reads only the start of a long value, which loads all of it. */
    private static String readString(Session session, int number) throws IOException {
        String start = key(number) + ".".repeat(SHORT_BYTES);
        return expect(session, start, "GETRANGE", key(number), "0", Integer.toString(start.length() - 1));
    }

    /** Returns the refusal of the command, or an empty string. */
    private static String expect(Session session, Object expected, String... command) throws IOException {
        RespReply reply = session.call(command);
        if (reply instanceof RespReply.Error(String line) && !line.matches("(ERR (no such|index)|WRONGTYPE).*")) {
            return line;
        }
        if (!Session.plain(reply).equals(expected)) {
            throw new Violation(
                    "filler: " + Session.shown(List.of(command)) + " returns " + Session.shown(Session.plain(reply)));
        }
        return "";
    }

    @Override
    public void check() throws InterruptedException {
        Progress.await("the filler must be readable", 60, this::readAll);
        long written = cluster.tierDisks().stream().mapToLong(TierDisk::written).sum();
        long read = cluster.tierDisks().stream().mapToLong(TierDisk::read).sum();
        String traffic = written + " values have moved to a disk tier, and " + read + " were read back";
        cluster.log().trace(traffic);
        if (written == 0 || read == 0) {
            throw new Violation("filler: " + traffic);
        }
    }

    /** Checks all items, and returns the reason if it cannot read one. */
    String readAll() {
        try (Session session = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "last")) {
            List<String> elements =
                    IntStream.range(0, ELEMENTS).mapToObj(FillerLoad::element).toList();
            String refusal = expect(session, elements, "LRANGE", LIST, "0", "-1");
            for (int number = 0; number < strings && refusal.isEmpty(); number++) {
                refusal = readString(session, number);
            }
            return refusal;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
