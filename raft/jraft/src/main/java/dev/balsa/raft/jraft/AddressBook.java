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
 * Where members are today. Raft knows a member for good by its <em>name</em>: the address {@code host:port} that it had
 * when it became one. It is in logs, votes and snapshots, while the member may move to another address. Connections
 * look names up here. A name that is not in the book is its own address, as with all members that never moved.
 *
 * <p>{@link AddressExchange} fills it. Thread-safe.
 */
final class AddressBook implements MemberLocator {
    private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);
    private static final String FILE_NAME = "addresses";
    private static final int MAGIC = 0x42414431; // BAD1

    /** Before an address that is meant as it stands, and not as the name of a member that has left it. */
    private static final char AS_IT_STANDS = '=';

    /** Far more members than any cluster has; others may say what they like. */
    private static final int PLACES_MAX = 10_000;

    private static final Pattern ADDRESS = Pattern.compile("[^=/\\s][^/\\s]{0,254}:[0-9]{1,5}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /**
     * @param since when the process there was started, by its own clock
     * @param id of the member in the configurations, empty if it has none
     */
    private record Place(String address, long since, String id) {}

    private final Map<String, Place> places = new ConcurrentHashMap<>();
    /** Whether anybody is not where his name says. */
    private volatile boolean moves;

    String addressOf(String name) {
        Place place = places.get(name);
        return place == null ? name : place.address;
    }

    /** The id of the member in the configurations, empty if nobody has told. */
    String idOf(String name) {
        Place place = places.get(name);
        return place == null ? "" : place.id;
    }

    /** The member itself says where it is. Returns whether that is another place than before. */
    boolean announced(String name, String address, long since, String id) {
        if (!ADDRESS.matcher(name).matches() || !ADDRESS.matcher(address).matches()
                || places.size() >= PLACES_MAX && !places.containsKey(name)) {
            return false;
        }
        moves |= !address.equals(name);
        Place before = places.put(name, new Place(address, since, id));
        return !address.equals(before == null ? name : before.address);
    }

    /**
     * Another one says where it is: that counts if it heard it later. Returns whether that is another place than
     * before.
     */
    boolean learn(String name, String address, long since, String id) {
        Place before = places.get(name);
        return (before == null || before.since < since) && announced(name, address, since, id);
    }

    /** For other processes: name, address, when that began and id, a line for each member. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        places.forEach((name, place) -> lines.add(name + "/" + place.address + "/" + place.since + "/" + place.id));
        return lines;
    }

    /**
     * Takes the lines of another process, but for the names of this one. Returns the names of those who are elsewhere
     * than before.
     */
    List<String> learn(Collection<String> lines, Collection<String> own) {
        List<String> news = new ArrayList<>();
        for (String line : lines) {
            String[] parts = line.split("/", -1);
            if (parts.length == 4 && NUMBER.matcher(parts[2]).matches() && !own.contains(parts[0])
                    && learn(parts[0], parts[1], Long.parseLong(parts[2]), parts[3])) {
                news.add(parts[0]);
            }
        }
        return news;
    }

    /**
     * Writes it down: after a restart, and a new configuration, the others may be at no other address that is known.
     */
    void keep(Path directory) {
        if (!Files.isDirectory(directory)) {
            // Of a group that has ended.
            return;
        }
        try {
            SafeFile.write(directory.resolve(FILE_NAME), MAGIC, String.join("\n", lines()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("where members are cannot be written down in {}: {}", directory, e.toString());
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
            LOG.warn("where members were is not known any more: {}", e.toString());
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

    /** For asking whoever is at an address. */
    Endpoint at(String address) {
        Endpoint endpoint = Endpoints.parse(address);
        return addressOf(address).equals(address)
                ? endpoint
                : new Endpoint(AS_IT_STANDS + endpoint.getIp(), endpoint.getPort());
    }
}
