package dev.balsa.node.search;

import java.util.List;

/** Decides whether words are close to each other. Each word is given by its sorted positions. Stateless. */
final class Proximity {
    private Proximity() {}

    /** @param slop the most other words between the first and the last one; negative for any number */
    static boolean holds(List<int[]> words, int slop, boolean inOrder) {
        long spanMax = slop < 0 ? Integer.MAX_VALUE : slop + words.size() - 1L;
        return words.size() < 2 || (inOrder ? spanInOrder(words) : span(words)) <= spanMax;
    }

    private static long spanInOrder(List<int[]> words) {
        long best = Long.MAX_VALUE;
        int[] next = new int[words.size()];
        for (int first : words.getFirst()) {
            int last = first;
            for (int i = 1; i < next.length; i++) {
                int[] positions = words.get(i);
                while (next[i] < positions.length && positions[next[i]] <= last) {
                    next[i]++;
                }
                if (next[i] == positions.length) {
                    return best;
                }
                last = positions[next[i]];
            }
            best = Math.min(best, (long) last - first);
        }
        return best;
    }

    /** Returns the shortest distance between the ends of a window that has each word. */
    static long span(List<int[]> words) {
        long best = Long.MAX_VALUE;
        int[] next = new int[words.size()];
        while (true) {
            int lowest = 0;
            int highest = 0;
            for (int i = 0; i < next.length; i++) {
                lowest = words.get(i)[next[i]] < words.get(lowest)[next[lowest]] ? i : lowest;
                highest = Math.max(highest, words.get(i)[next[i]]);
            }
            best = Math.min(best, (long) highest - words.get(lowest)[next[lowest]]);
            if (++next[lowest] == words.get(lowest).length) {
                return best;
            }
        }
    }
}
