package dev.balsa.node.engine.shared;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How many groups the cluster is to have, and which are being founded: part of the replicated state of its first group.
 * The map says what there is; a new group stands here until it is founded, and has no slots by then. Immutable.
 *
 * @param version counts the changes
 * @param wished 0: as many as there are
 * @param next the lowest id that no group ever had: a new group must not be taken for one that has ended
 * @param founding the ids of the nodes that found a group, by its id; never changed, for two lists would found it twice
 * @param wishes what else is wished. Older versions cannot read a plan with some
 */
public record GroupPlan(long version, int wished, int next, SortedMap<Integer, List<String>> founding, Wishes wishes) {
    /** The number of groups was never changed. */
    public static final GroupPlan NONE = new GroupPlan(0, 0, 0, new TreeMap<>(), Wishes.NONE);

    public GroupPlan {
        if (wished < 0 || next < 0 || !founding.isEmpty() && founding.firstKey() < 0) {
            throw new IllegalArgumentException("no plan of groups");
        }
        founding = Collections.unmodifiableSortedMap(new TreeMap<>(founding));
    }

    /** Whether nothing is left to be done. */
    public boolean isDone() {
        return wished == 0 && founding.isEmpty();
    }

    /** The one that follows, with another number. */
    public GroupPlan wish(int count, Collection<Integer> ids) {
        return new GroupPlan(version + 1, count, above(ids), founding, wishes);
    }

    /** The one that follows, where one more is founded by each of these lists of nodes. */
    public GroupPlan found(Collection<Integer> ids, List<List<String>> founders) {
        TreeMap<Integer, List<String>> more = new TreeMap<>(founding);
        int id = above(ids);
        for (List<String> nodes : founders) {
            more.put(id++, List.copyOf(nodes));
        }
        return new GroupPlan(version + 1, wished, id, more, wishes);
    }

    /** The one that follows, where no group is being founded. */
    public GroupPlan founded() {
        return new GroupPlan(version + 1, wished, next, new TreeMap<>(), wishes);
    }

    /** The one that follows, where everything stays as it is. */
    public GroupPlan givenUp() {
        return new GroupPlan(version + 1, 0, next, new TreeMap<>(), wishes);
    }

    /** The one that follows, where something else is wished. */
    public GroupPlan with(Wishes others) {
        return new GroupPlan(version + 1, wished, next, founding, others);
    }

    private int above(Collection<Integer> ids) {
        int above = next;
        for (int id : ids) {
            above = Math.max(above, id + 1);
        }
        return above;
    }

    /** For {@link #of}. */
    public byte[] toBytes() {
        List<String> words = new ArrayList<>(List.of(Long.toString(version), Integer.toString(wished),
                Integer.toString(next)));
        founding.forEach((id, nodes) -> words.add(id + "=" + String.join(",", nodes)));
        words.addAll(wishes.words());
        return String.join(" ", words).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if {@link #toBytes} has not made it */
    public static GroupPlan of(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        try {
            TreeMap<Integer, List<String>> founding = new TreeMap<>();
            Wishes wishes = Wishes.NONE;
            for (int i = 3; i < words.length; i++) {
                Wishes more = wishes.with(words[i]);
                if (more != null) {
                    wishes = more;
                    continue;
                }
                String[] group = words[i].split("=", -1);
                founding.put(Integer.parseInt(group[0]), List.of(group[1].split(",", -1)));
            }
            return new GroupPlan(Long.parseLong(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2]),
                    founding, wishes);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("no plan of groups", e);
        }
    }
}
