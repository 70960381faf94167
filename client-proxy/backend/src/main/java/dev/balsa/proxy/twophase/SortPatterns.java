package dev.balsa.proxy.twophase;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.SlotMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether the keys formed by SORT's BY and GET patterns may belong to a different group than the sorted key.
 * They may, unless a hash tag before the star fixes their slot. Pure functions.
 */
public final class SortPatterns {
    private SortPatterns() {}

    public static boolean isSort(CommandEntry entry) {
        return entry.name().equals("sort") || entry.name().equals("sort_ro");
    }

    /** Returns Redis' error line if a pattern may form keys outside the group, otherwise null. */
    public static @Nullable String refusal(SlotMap slots, Args args, int group) {
        for (int at : places(args)) {
            if (leaves(slots, args.array(), args.offset(at), args.length(at), group)) {
                return "ERR " + (args.is(at - 1, "BY") ? "BY" : "GET") + " option of SORT denied in cluster mode when"
                        + " keys formed by the pattern may be in different slots.";
            }
        }
        return null;
    }

    /** Returns whether the command is a SORT with patterns that form keys. */
    public static boolean hasAny(CommandEntry entry, Args args) {
        return isSort(entry) && !places(args).isEmpty();
    }

    /** Returns the keys that the patterns form for an element. Text after {@code ->} names a hash field. */
    static List<byte[]> keys(Args args, byte[] element) {
        List<byte[]> keys = new ArrayList<>();
        for (int at : places(args)) {
            String pattern = new String(args.copy(at), StandardCharsets.ISO_8859_1);
            int star = pattern.indexOf('*');
            int arrow = pattern.indexOf("->", star);
            int end = arrow < 0 || arrow + 2 == pattern.length() ? pattern.length() : arrow;
            keys.add(ByteBuffer.allocate(end - 1 + element.length)
                    .put(args.array(), args.offset(at), star)
                    .put(element)
                    .put(args.array(), args.offset(at) + star + 1, end - star - 1)
                    .array());
        }
        return keys;
    }

    /** Returns the argument positions of the patterns that contain a star. */
    private static List<Integer> places(Args args) {
        List<Integer> places = new ArrayList<>();
        for (int i = 2; i + 1 < args.count(); i++) {
            if (args.is(i, "BY") || args.is(i, "GET")) {
                i++;
                if (indexOf(args.array(), '*', args.offset(i), args.offset(i) + args.length(i)) >= 0) {
                    places.add(i);
                }
            } else if (args.is(i, "LIMIT")) {
                i += 2;
            } else if (args.is(i, "STORE")) {
                i++;
            }
        }
        return places;
    }

    private static boolean leaves(SlotMap slots, byte[] pattern, int offset, int length, int group) {
        int star = indexOf(pattern, '*', offset, offset + length);
        int open = indexOf(pattern, '{', offset, star);
        int close = open < 0 ? -1 : indexOf(pattern, '}', open, star);
        boolean tagged = close > open + 1;
        return !tagged || slots.groupOf(Slots.slot(pattern, offset, length)) != group;
    }

    private static int indexOf(byte[] text, char wanted, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text[i] == wanted) {
                return i;
            }
        }
        return -1;
    }
}
