package dev.balsa.node.bootstrap;

import dev.balsa.node.replica.Replica;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a configuration from hiding keys. A group looks for a key only in its own slots, so a directory must be
 * started with the groups that it was bootstrapped with, which its {@link MapFile} records. A directory from an older
 * release has no such file; its layout is inferred from the slots in which each group has keys. Used by the main
 * thread.
 */
public final class InitialMap {
    private static final Logger LOG = LoggerFactory.getLogger(InitialMap.class);

    private final Path directory;
    private final ClusterMap desired;
    private final SlotsSeen seen;
    private final Set<Integer> missing = new TreeSet<>();
    private boolean toWrite;

    /** Inspects the directory of a group that is not running. */
    @FunctionalInterface
    public interface SlotsSeen {
        /**
         * Returns the slots in which the group has or had keys.
         *
         * @throws IOException if they cannot be determined
         */
        BitSet in(Path group) throws IOException;
    }

    private InitialMap(Path directory, ClusterMap desired, SlotsSeen seen) {
        this.directory = directory;
        this.desired = desired;
        this.seen = seen;
    }

    /**
     * Checks the directory. Must be called before the groups are opened.
     *
     * @param desired the map that follows from the configuration
     * @throws ConfigFile.ConfigException if keys in {@code directory} would not be found with that map
     */
    public static InitialMap check(Path directory, ClusterMap desired, SlotsSeen seen) throws IOException {
        InitialMap initial = new InitialMap(directory, desired, seen);
        if (Files.exists(directory.resolve(MapFile.NAME))) {
            initial.compare(MapFile.read(directory).groups());
        } else {
            initial.derive();
        }
        return initial;
    }

    /**
     * Returns whether the group was bootstrapped but its local directory is missing. The other members then have its
     * data, and this node must not bootstrap the group again.
     */
    public boolean isLost(int group) {
        return missing.contains(group);
    }

    /** Saves the map if it has not been saved yet. Called when every group has a leader, and so is bootstrapped. */
    public void keep() throws IOException {
        if (toWrite) {
            MapFile.write(directory, new MapFile.Content(desired.epoch(), List.of(), desired.groups()));
            toWrite = false;
        }
    }

    private void compare(List<ClusterMap.Group> initial) {
        String before = slots(initial);
        String now = slots(desired.groups());
        if (!before.equals(now)) {
            throw differs(
                    initial.size(),
                    initial.size() == desired.groups().size()
                            ? "slots " + before + ", but this release assigns " + now
                            : null);
        }
        // A group that is not on all nodes may legitimately be absent.
        desired.groups().stream()
                .filter(group -> group.members().size() == desired.nodes().size())
                .map(ClusterMap.Group::id)
                .filter(id -> !Files.exists(group(id)))
                .forEach(missing::add);
        refuseMissing();
    }

    private static String slots(List<ClusterMap.Group> groups) {
        return groups.stream().map(group -> MapFile.text(group.slots())).collect(Collectors.joining(" "));
    }

    private ConfigFile.ConfigException differs(int groups, @Nullable String otherwise) {
        return new ConfigFile.ConfigException(directory + " was bootstrapped with "
                + (otherwise != null
                        ? otherwise
                        : count(groups) + ", but the configuration has groups "
                                + desired.groups().size())
                + ": some of its keys would not be found. Start it with 'groups " + groups
                + "'. To change the number, start it that way, run BGSAVE, and import " + directory
                + "/dump.rdb into a new cluster: balsa import --help");
    }

    private static String count(int groups) {
        return groups == 1 ? "one group" : groups + " groups";
    }

    private void refuseMissing() {
        if (missing.isEmpty()) {
            return;
        }
        if (desired.nodes().size() == 1) {
            throw new ConfigFile.ConfigException(missingNames() + " is missing, and with it the keys of a group:"
                    + " restore it. If the data is permanently lost, create an empty directory there to start the group"
                    + " without keys");
        }
    }

    /** Warns of missing groups. The caller omits this for a new node, which has had none yet. */
    public void warnOfMissing() {
        if (!missing.isEmpty()) {
            LOG.warn("{} is missing: recovering its data from the group's other members", missingNames());
        }
    }

    private String missingNames() {
        return missing.stream().map(id -> group(id).toString()).collect(Collectors.joining(" and "));
    }
    // -- directories without a map -----------------------------------------------------------------------------

    private void derive() throws IOException {
        toWrite = true;
        TreeMap<Integer, @Nullable BitSet> used = new TreeMap<>();
        Set<Integer> there = directories();
        int count = desired.groups().size();
        if (there.isEmpty() || count == 1 && there.equals(Set.of(0))) {
            return;
        }
        for (int id : there) {
            used.put(id, slotsIn(id));
        }
        if (used.values().stream().allMatch(slots -> slots != null && slots.isEmpty())) {
            return;
        }
        boolean gapless = there.equals(IntStream.range(0, there.size()).boxed().collect(Collectors.toSet()));
        if (there.containsAll(IntStream.range(0, count).boxed().toList()) && fits(used, count)) {
            return;
        }
        if (gapless && fits(used, there.size())) {
            throw differs(there.size(), null);
        }
        for (int groups = 1; groups < there.size(); groups++) {
            if (fits(used, groups)) {
                throw differs(groups, null);
            }
        }
        if (fits(used, count)) {
            IntStream.range(0, count).filter(id -> !there.contains(id)).forEach(missing::add);
            refuseMissing();
            return;
        }
        LOG.error(
                "{} was written with different numbers of groups, so some of its keys are not found. "
                        + "'balsa log export' writes all keys of each group to a file",
                directory);
    }

    private Set<Integer> directories() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("g[0-9]{1,4}"))
                    .map(name -> Integer.parseInt(name.substring(1)))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Returns the slots that a group uses, or null if they cannot be determined. */
    private @Nullable BitSet slotsIn(int group) {
        try {
            return seen.in(group(group));
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot determine the slots of {}", group(group), e);
            return null;
        }
    }

    /** Returns whether the data is consistent with this number of groups. An unreadable group is assumed to fit. */
    private static boolean fits(Map<Integer, @Nullable BitSet> used, int groups) {
        for (var group : used.entrySet()) {
            BitSet slots = group.getValue();
            if (slots == null) {
                if (group.getKey() >= groups) {
                    return false;
                }
                continue;
            }
            BitSet others = (BitSet) slots.clone();
            if (group.getKey() < groups) {
                SlotRange own = StaticMap.range(group.getKey(), groups);
                others.clear(own.first(), own.last() + 1);
            }
            if (!others.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private Path group(int id) {
        return directory.resolve(Replica.name(id));
    }
}
