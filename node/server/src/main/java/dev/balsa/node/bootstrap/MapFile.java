package dev.balsa.node.bootstrap;

import dev.balsa.node.files.WholeFile;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/*
 *     version 1
 *     group 0 slots 0-5460 members ID,ID,ID
 *     group 1 slots 5461-10922 members ID,ID,ID
 *
 * After the first membership change, which the configuration does not reflect:
 *
 *     version 2
 *     epoch 4
 *     # stable-numbers 2                a comment, because older releases reject unknown lines
 *     node ID HOST PORT CLUSTER-PORT RAFT-PORT
 *     group ...
 */

/** The file {@code map} in a node's directory: groups, their slots and members, and the nodes. Stateless. */
final class MapFile {
    static final String NAME = "map";
    private static final String VERSION = "version 1";
    private static final String WITH_NODES = "version 2";
    private static final String STABLE = "# stable-numbers ";
    private static final String NOTE =
            "# The groups of this directory and their slots. Do not edit or remove this file.";

    private MapFile() {}

    /** @param nodes empty if the nodes are those of the configuration */
    record Content(long epoch, List<ClusterMap.Node> nodes, List<ClusterMap.Group> groups, int stableNumbers) {
        Content(long epoch, List<ClusterMap.Node> nodes, List<ClusterMap.Group> groups) {
            this(epoch, nodes, groups, epoch <= 1 ? ClusterMap.ALL_STABLE : 0);
        }
    }

    static void write(Path directory, Content map) throws IOException {
        List<String> lines = new ArrayList<>(List.of(NOTE, map.nodes().isEmpty() ? VERSION : WITH_NODES));
        if (!map.nodes().isEmpty()) {
            lines.add("epoch " + map.epoch());
            lines.add(STABLE + map.stableNumbers());
            map.nodes()
                    .forEach(node -> lines.add("node " + node.id() + " " + node.host() + " " + node.port() + " "
                            + node.clusterPort() + " " + node.raftPort()));
        }
        for (ClusterMap.Group group : map.groups()) {
            lines.add("group " + group.id() + " slots " + text(group.slots()) + " members "
                    + String.join(",", group.members()));
        }
        WholeFile.write(directory.resolve(NAME), lines);
    }

    /** @throws ConfigFile.ConfigException if the file is malformed */
    static Content read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> !line.isBlank() && (!line.startsWith("#") || line.startsWith(STABLE)))
                .toList();
        if (lines.isEmpty() || !List.of(VERSION, WITH_NODES).contains(lines.getFirst())) {
            throw damaged(file, lines.isEmpty() ? "" : lines.getFirst());
        }
        long epoch = 1;
        int stable = -1;
        List<ClusterMap.Node> nodes = new ArrayList<>();
        List<ClusterMap.Group> groups = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            try {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "epoch" -> epoch = Long.parseLong(words[1]);
                    case "#" -> stable = Integer.parseInt(words[2]);
                    case "node" ->
                        nodes.add(new ClusterMap.Node(
                                words[1],
                                words[2],
                                Integer.parseInt(words[3]),
                                Integer.parseInt(words[4]),
                                Integer.parseInt(words[5])));
                    default -> groups.add(group(words));
                }
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw damaged(file, line);
            }
        }
        if (groups.isEmpty() || nodes.isEmpty() != lines.getFirst().equals(VERSION)) {
            throw damaged(file, "");
        }
        return stable < 0 ? new Content(epoch, nodes, groups) : new Content(epoch, nodes, groups, stable);
    }

    private static ClusterMap.Group group(String[] words) {
        if (words.length != 6
                || !words[0].equals("group")
                || !words[2].equals("slots")
                || !words[4].equals("members")) {
            throw new IllegalArgumentException("no group");
        }
        List<SlotRange> slots = new ArrayList<>();
        // A group may have no slots left.
        for (String range : words[3].isEmpty() ? new String[0] : words[3].split(",", -1)) {
            String[] ends = range.split("-", -1);
            slots.add(new SlotRange(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1])));
        }
        return new ClusterMap.Group(Integer.parseInt(words[1]), slots, List.of(words[5].split(",", -1)));
    }

    private static ConfigFile.ConfigException damaged(Path file, String line) {
        return new ConfigFile.ConfigException(file + " is not a valid cluster map ('" + line
                + "'): restore it, or remove it to have it rebuilt from the groups' directories");
    }

    static String text(List<SlotRange> slots) {
        return slots.stream().map(range -> range.first() + "-" + range.last()).collect(Collectors.joining(","));
    }
}
