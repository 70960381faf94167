package dev.balsa.node.migrate;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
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
 *     group 0   ---------------------------------->            each group stands somewhere in the source's stream:
 *     group 1   ------------>                                  who goes on begins where the last one is, and the
 *     group 2   ----------------------->                       others pass over what they have
 */

/** The cluster that takes the data over, group by group. Used by one thread. */
public final class MigrationTarget implements AutoCloseable {
    /** What a group follows while it has no more than a part of a copy begins so. */
    static final String PART = "copy-";

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int DATABASES = 16;
    private static final String KEY = "balsa-migrate";

    private final String address;
    private final ConnectOptions access;
    private final Predicate<String> mine;
    private final List<Group> groups = new ArrayList<>();

    public MigrationTarget(String address, ConnectOptions access) {
        this(address, access, _ -> true);
    }

    /** @param mine whether a stream of this name is what it is asked for */
    private MigrationTarget(String address, ConnectOptions access, Predicate<String> mine) {
        this.address = address;
        this.access = access;
        this.mine = mine;
    }

    /** The same cluster, as it follows one master of a source; to be closed, too. */
    MigrationTarget of(SourceMaster master) {
        return new MigrationTarget(address, access, master::has);
    }

    /**
     * Where it stands.
     *
     * @param id what it follows; empty: nothing
     * @param database that was selected last
     */
    public record Position(String id, long offset, int database) {}

    /** One of its groups. */
    record Group(int id, BitSet slots, GroupTarget target) {}

    /** It follows nothing any more, or something else: who brought changes is done. */
    static final class LeftException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** {@code host:port}. */
    @Override
    public String toString() {
        return address;
    }

    static byte[] word(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Those that have slots; none come or go while they follow. */
    List<Group> groups() throws IOException {
        if (groups.isEmpty()) {
            try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
                for (ClusterMap.Group group : ClusterReport.map(client, address).groups()) {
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

    /** Something that a group is asked. */
    private interface Question<T> {
        T ask(GroupTarget group) throws IOException;
    }

    /** Asks all groups at once: writers wait while a migration ends. */
    private <T> List<T> each(Question<T> question) throws IOException {
        if (groups().size() == 1) {
            return List.of(question.ask(any()));
        }
        List<T> answers = new ArrayList<>();
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<T>> asked =
                    groups.stream().map(group -> all.submit(() -> question.ask(group.target()))).toList();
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

    /** Where it stands with all its groups: where the last one is. */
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

    /** Empties it and follows {@code id} from 0 on. */
    void begin(String id) throws IOException {
        for (Group group : groups()) {
            var _ = group.target().begin(id);
        }
    }

    /** All groups have the whole copy: they are where the source's streams go on, each by its name. */
    void copied(String id, long place, Map<String, Long> streams) throws IOException {
        for (Group group : groups()) {
            group.target().move(id, place, streams);
        }
    }

    /** What it has is no more than a part of a copy, whatever it follows. */
    void spoil() throws IOException {
        for (Group group : groups()) {
            Position first = group.target().streams().getFirst();
            group.target().move(first.id(), first.offset(), Map.of(PART + "spoilt", first.offset()));
        }
    }

    /** What it follows has another name now. */
    void rename(String id, String newId) throws IOException {
        for (Group group : groups()) {
            Position at = group.target().where();
            if (at.id().equals(id)) {
                group.target().move(id, at.offset(), Map.of(newId, at.offset()));
            }
        }
    }

    /** Whether any of its groups follows something. */
    public boolean isFollowing() throws IOException {
        return each(GroupTarget::streams).stream().anyMatch(all -> !all.getFirst().id().isEmpty());
    }

    /** Clients may write from now on, whatever it follows. */
    public void end() throws IOException {
        var _ = each(group -> group.end(group.streams().getFirst().id()));
    }

    /** Clients may write from now on, if it follows that. */
    void end(String id) throws IOException {
        if (!each(group -> group.end(id)).stream().allMatch(at -> at.id().isEmpty())) {
            throw new UserError(this + " follows another stream by now: once more, please");
        }
    }

    /** Returns when it has taken all changes. */
    void awaitApplied() throws IOException {
        for (Group group : groups()) {
            group.target().awaitApplied();
        }
    }

    /** A connection by which it can be followed itself. */
    SourceLink link() throws IOException {
        int colon = address.lastIndexOf(':');
        return new SourceLink(new SourceAddress(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)), access.user(), access.tls() != null), access);
    }

    int databases() throws IOException {
        return ask("CONFIG", "GET", "databases") instanceof RespReply.Array(var items) && items.size() == 2
                && items.get(1) instanceof RespReply.Bulk count ? Integer.parseInt(count.text()) : DATABASES;
    }

    /** Whether one of its nodes is below a cluster level. */
    boolean isBelowLevel(int level) throws IOException {
        return !ClusterVersions.below(ClusterReport.ask(address, access), level).isEmpty();
    }

    /** A section of INFO. */
    String info(String section) throws IOException {
        return ((RespReply.Bulk) ask("INFO", section)).text();
    }

    /** A reply that is no error; what passes is waited for. */
    public RespReply ask(String... words) throws IOException {
        return any().ask(words);
    }

    /** Has it run commands, which may happen twice; their replies are no errors. */
    List<RespReply> all(List<byte[][]> commands) throws IOException {
        return any().all(commands);
    }

    @Override
    public void close() {
        groups.forEach(group -> group.target().close());
    }
}
