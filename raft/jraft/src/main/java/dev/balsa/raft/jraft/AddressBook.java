package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.jraft.rpc.MemberLocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps member names to current addresses. Raft identifies a member permanently by its <em>name</em>: the address
 * {@code host:port} that it had when it joined. The name is stored in logs, votes and snapshots, while the member may
 * move to another address. Connections resolve names here. A name without an entry is its own address, as for all
 * members that never moved.
 *
 * <p>{@link AddressExchange} fills the book. Thread-safe.
 */
final class AddressBook implements MemberLocator {
    private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);
    private static final String FILE_NAME = "addresses";
    private static final int MAGIC = 0x42414431; // BAD1

    /** The prefix of a literal address, which must not be resolved as the name of a member that has moved away. */
    private static final char AS_IT_STANDS = '=';

    /** Far more members than any cluster has; bounds the entries that peers can add. */
    private static final int PLACES_MAX = 10_000;

    private static final Pattern ADDRESS = Pattern.compile("[^=/\\s][^/\\s]{0,254}:[0-9]{1,5}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /**
     * @param since the start time of the process at that address, by its own clock
     * @param id the member's id in the node configurations, empty if it has none
     */
    private record Place(String address, long since, String id) {}

    private final Map<String, Place> places = new ConcurrentHashMap<>();
    /** True if any member's address differs from its name. */
    private volatile boolean moves;

    String addressOf(String name) {
        Place place = places.get(name);
        return place == null ? name : place.address;
    }

    /** Returns the member's id in the node configurations, empty if it is unknown. */
    String idOf(String name) {
        Place place = places.get(name);
        return place == null ? "" : place.id;
    }

    /** Records an address announced by the member itself. Returns whether the address has changed. */
    boolean announced(String name, String address, long since, String id) {
        if (!ADDRESS.matcher(name).matches()
                || !ADDRESS.matcher(address).matches()
                || places.size() >= PLACES_MAX && !places.containsKey(name)) {
            return false;
        }
        moves |= !address.equals(name);
        Place before = places.put(name, new Place(address, since, id));
        return !address.equals(before == null ? name : before.address);
    }

    /** Records an address reported by a third party, if it is newer. Returns whether the address has changed. */
    boolean learn(String name, String address, long since, String id) {
        Place before = places.get(name);
        return (before == null || before.since < since) && announced(name, address, since, id);
    }

    /** Encodes the book for other processes, one line per member: name, address, start time and id. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        places.forEach((name, place) -> lines.add(name + "/" + place.address + "/" + place.since + "/" + place.id));
        return lines;
    }

    /** Merges the lines of another process, except for this process's names. Returns the names that have moved. */
    List<String> learn(Collection<String> lines, Collection<String> own) {
        List<String> news = new ArrayList<>();
        for (String line : lines) {
            String[] parts = line.split("/", -1);
            if (parts.length == 4
                    && NUMBER.matcher(parts[2]).matches()
                    && !own.contains(parts[0])
                    && learn(parts[0], parts[1], Long.parseLong(parts[2]), parts[3])) {
                news.add(parts[0]);
            }
        }
        return news;
    }

    /** Saves the book: after a restart with a new configuration, it may hold the only known addresses of the others. */
    void keep(Path directory) {
        if (!Files.isDirectory(directory)) {
            // The group has been removed.
            return;
        }
        try {
            SafeFile.write(
                    directory.resolve(FILE_NAME),
                    MAGIC,
                    String.join("\n", lines()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("cannot save the member addresses in {}: {}", directory, e.toString());
        }
    }

    /** @param self the name of the replica in that directory */
    void recall(Path directory, String self) {
        Path file = directory.resolve(FILE_NAME);
        try {
            if (Files.exists(file)) {
                String text = new String(SafeFile.read(file, MAGIC), StandardCharsets.UTF_8);
                var _ = learn(text.lines().toList(), List.of(self));
            }
        } catch (IOException e) {
            LOG.warn("cannot read the saved member addresses from {}: {}", file, e.toString());
        }
    }

    @Override
    public Endpoint locate(Endpoint named) {
        if (!moves) {
            return named;
        }
        if (named.getIp().charAt(0) == AS_IT_STANDS) {
            return new Endpoint(named.getIp().substring(1), named.getPort());
        }
        String name = named.toString();
        String address = addressOf(name);
        return address.equals(name) ? named : Endpoints.parse(address);
    }

    @Override
    public List<Endpoint> namesAt(Endpoint address) {
        String text = address.toString();
        List<Endpoint> names = new ArrayList<>();
        if (addressOf(text).equals(text)) {
            names.add(address);
        }
        places.forEach((name, place) -> {
            if (place.address.equals(text) && !name.equals(text)) {
                names.add(Endpoints.parse(name));
            }
        });
        return names;
    }

    /** Returns an endpoint that reaches the process at an address, bypassing name resolution. */
    Endpoint at(String address) {
        Endpoint endpoint = Endpoints.parse(address);
        return addressOf(address).equals(address)
                ? endpoint
                : new Endpoint(AS_IT_STANDS + endpoint.getIp(), endpoint.getPort());
    }
}
