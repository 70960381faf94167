package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/*
 *     source    SET {a}1   SET {b}1   SET {a}2   SET {c}1
 *     group 0   ---------------------------------->            each group has its own offset in the source's stream:
 *     group 1   ------------>                                  replication resumes at the lowest one, and the other
 *     group 2   ----------------------->                       groups skip the changes that they already have
 */

/** The target cluster of a migration, addressed group by group. Used by one thread. */
public final class MigrationTarget implements AutoCloseable {
    /** The prefix of the stream ID while a group has only a partial copy. */
    static final String PART = "copy-";

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int DATABASES = 16;
    private static final String KEY = "balsa-migrate";

    /** The given address until the first request, and then one that accepts commands on any key. */
    private String address;

    private final ConnectOptions access;
    private final Predicate<String> mine;
    private final List<Group> groups = new ArrayList<>();

    public MigrationTarget(String address, ConnectOptions access) {
        this(address, access, _ -> true);
    }

    /** @param mine selects the stream that this instance reports, by name */
    private MigrationTarget(String address, ConnectOptions access, Predicate<String> mine) {
        this.address = address;
        this.access = access;
        this.mine = mine;
    }

    /** Returns a view of the same cluster for the stream of one master. The caller must close it. */
    MigrationTarget of(SourceMaster master) {
        return new MigrationTarget(address, access, master::has);
    }

    /**
     * A position in a source's stream.
     *
     * @param id the stream that is followed; empty if there is none
     * @param database the last selected database
     */
    public record Position(String id, long offset, int database) {}

    record Group(int id, BitSet slots, GroupTarget target) {}

    /** Thrown when the target no longer follows this stream, which ends the migration process. */
    static final class LeftException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Returns {@code host:port}. */
    @Override
    public String toString() {
        return address;
    }

    static byte[] word(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the groups that have slots. They do not change during a migration. */
    List<Group> groups() throws IOException {
        if (groups.isEmpty()) {
            address = new Endpoint(address, access).forAnyKey().address();
            try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
                for (ClusterMap.Group group : StatusQuery.map(client, address).groups()) {
                    BitSet slots = group.slotSet();
                    if (!slots.isEmpty()) {
                        groups.add(new Group(group.id(), slots, new GroupTarget(address, access, keyIn(slots), mine)));
                    }
                }
            }
        }
        return groups;
    }

    private static String keyIn(BitSet slots) {
        String key = KEY;
        for (int i = 0; !slots.get(Slots.slot(word(key), 0, key.length())); i++) {
            key = KEY + i;
        }
        return key;
    }

    private GroupTarget any() throws IOException {
        return groups().getFirst().target();
    }

    private interface Question<T> {
        T ask(GroupTarget group) throws IOException;
    }

    /** Queries all groups in parallel, because writers are paused during a cutover. */
    private <T> List<T> each(Question<T> question) throws IOException {
        if (groups().size() == 1) {
            return List.of(question.ask(any()));
        }
        List<T> answers = new ArrayList<>();
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<T>> asked = groups.stream()
                    .map(group -> all.submit(() -> question.ask(group.target())))
                    .toList();
            for (Future<T> one : asked) {
                answers.add(one.get());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException why) {
                throw why;
            }
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserError("interrupted");
        }
        return answers;
    }

    /** Returns the position of the group that is furthest behind. */
    public Position where() throws IOException {
        List<Position> all = each(GroupTarget::where);
        Position least = all.getFirst();
        for (Position at : all) {
            if (least.id().isEmpty() || at.id().isEmpty()) {
                return new Position("", 0, 0);
            }
            if (!at.id().equals(least.id())) {
                least = new Position(PART, 0, 0);
            } else if (at.offset() < least.offset()) {
                least = at;
            }
        }
        return least;
    }

    /** Empties the target and makes it follow {@code id} from offset 0. */
    void begin(String id) throws IOException {
        for (Group group : groups()) {
            var _ = group.target().begin(id);
        }
    }

    /** Marks the copy as complete, and sets all groups to the offsets at which the named streams continue. */
    void copied(String id, long place, Map<String, Long> streams) throws IOException {
        for (Group group : groups()) {
            group.target().move(id, place, streams);
        }
    }

    /** Marks the data as a partial copy, which forces a new full copy. */
    void spoil() throws IOException {
        for (Group group : groups()) {
            Position first = group.target().streams().getFirst();
            group.target().move(first.id(), first.offset(), Map.of(PART + "spoilt", first.offset()));
        }
    }

    /** Renames the stream that the target follows. */
    void rename(String id, String newId) throws IOException {
        for (Group group : groups()) {
            Position at = group.target().where();
            if (at.id().equals(id)) {
                group.target().move(id, at.offset(), Map.of(newId, at.offset()));
            }
        }
    }

    /** Returns whether any group follows a source. */
    public boolean isFollowing() throws IOException {
        return each(GroupTarget::streams).stream()
                .anyMatch(all -> !all.getFirst().id().isEmpty());
    }

    /** Ends the migration and enables client writes, whichever stream the target follows. */
    public void end() throws IOException {
        var _ = each(group -> group.end(group.streams().getFirst().id()));
    }

    /** Ends the migration and enables client writes, if the target follows this stream. */
    void end(String id) throws IOException {
        if (!each(group -> group.end(id)).stream().allMatch(at -> at.id().isEmpty())) {
            throw new UserError(this + " has switched to another stream: try again");
        }
    }

    /** Blocks until the target has applied all changes. */
    void awaitApplied() throws IOException {
        for (Group group : groups()) {
            group.target().awaitApplied();
        }
    }

    /** Opens a replication link to the target itself. */
    SourceLink link() throws IOException {
        return new SourceLink(SourceAddress.of(new Endpoint(address, access).forFullCopy()), access);
    }

    int databases() throws IOException {
        return ask("CONFIG", "GET", "databases") instanceof RespReply.Array(var items)
                        && items.size() == 2
                        && items.get(1) instanceof RespReply.Bulk count
                ? Integer.parseInt(count.text())
                : DATABASES;
    }

    /** Returns whether any node is below the cluster version of the feature. */
    boolean lacks(Feature feature) throws IOException {
        return !StatusQuery.ask(address, access).lowestVersion().supports(feature);
    }

    String info(String section) throws IOException {
        return ((RespReply.Bulk) ask("INFO", section)).text();
    }

    /** Sends a command and returns its reply. Transient errors are retried, and other errors are thrown. */
    public RespReply ask(String... words) throws IOException {
        return any().ask(words);
    }

    /** @throws UserError if the target has data that a migration would delete */
    void requireEmpty() throws IOException {
        String found = info("keyspace").contains("keys=")
                ? "keys"
                : hasItems(ask("FUNCTION", "LIST"))
                        ? "function libraries"
                        : !lacks(Feature.SEARCH) && hasItems(ask("FT._LIST")) ? "search indexes" : "";
        if (!found.isEmpty()) {
            throw new UserError(this + " already has " + found + ", and the migration would delete all of them: pass"
                    + " --replace to allow that");
        }
    }

    private static boolean hasItems(RespReply reply) {
        return reply instanceof RespReply.Array(List<RespReply> items) && !items.isEmpty();
    }

    /** Runs commands, which may be executed twice, and returns their replies. Errors are retried or thrown. */
    List<RespReply> all(List<byte[][]> commands) throws IOException {
        return any().all(commands);
    }

    @Override
    public void close() {
        groups.forEach(group -> group.target().close());
    }
}
