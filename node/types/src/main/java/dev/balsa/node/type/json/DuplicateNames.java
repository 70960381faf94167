package dev.balsa.node.type.json;

import dev.balsa.node.engine.value.ByteHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Resolves repeated names among packed members by sorting their hashes, with 16 bytes for each member. Stateless. */
final class DuplicateNames {
    private static final int DROPPED = -1;

    private DuplicateNames() {}

    /** Returns the offsets of the members that remain: the last one of each name, in the place of the first. */
    static int[] survivors(byte[] members) {
        int count = 0;
        for (int at = 0; at < members.length; at = Tag.skip(members, at, 2)) {
            count++;
        }
        int[] offsets = new int[count];
        long[] byHash = new long[count];
        for (int i = 0, at = 0; i < count; i++, at = Tag.skip(members, at, 2)) {
            offsets[i] = at;
            byHash[i] = (long) ByteHash.of(members, at, Tag.end(members, at) - at) << Integer.SIZE | i;
        }
        Arrays.sort(byHash);
        // The places of the distinct names with the current hash.
        Map<ByteBuffer, Integer> first = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            if (i > 0 && byHash[i] >> Integer.SIZE != byHash[i - 1] >> Integer.SIZE) {
                first.clear();
            }
            int place = (int) byHash[i];
            int at = offsets[place];
            Integer earlier = first.putIfAbsent(ByteBuffer.wrap(members, at, Tag.end(members, at) - at), place);
            if (earlier != null) {
                offsets[earlier] = at;
                offsets[place] = DROPPED;
            }
        }
        return Arrays.stream(offsets).filter(at -> at != DROPPED).toArray();
    }
}
