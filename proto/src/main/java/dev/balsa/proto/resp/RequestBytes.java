package dev.balsa.proto.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Builds requests from other requests. Stateless. */
public final class RequestBytes {
    private RequestBytes() {}

    /** Returns a copy that stays valid when the original is reused. */
    public static Args copy(Args args) {
        return args.isRespArray() ? args.keep() : args.laidOut();
    }

    /** The request without its first {@code skipped} arguments, as a copy. */
    public static Args tail(Args args, int skipped) {
        byte[][] arguments = new byte[args.count() - skipped][];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = args.copy(i + skipped);
        }
        return Args.of(arguments);
    }

    /** Returns a view of a range of the arguments, which shares their bytes. */
    public static Args slice(Args args, int from, int to) {
        Args slice = new Args();
        slice.reset(args.array());
        for (int i = from; i < to; i++) {
            slice.add(args.offset(i), args.length(i));
        }
        return slice;
    }

    public static Args request(List<byte[]> words) {
        return Args.of(words.toArray(byte[][]::new));
    }

    /** Copies of all arguments. */
    public static List<byte[]> words(Args args) {
        List<byte[]> words = new ArrayList<>(args.count());
        for (int i = 0; i < args.count(); i++) {
            words.add(args.copy(i));
        }
        return words;
    }

    /** Returns a modifiable list of arguments: bytes as they are, lists flattened, and the rest as text. */
    public static List<byte[]> words(Object... parts) {
        List<byte[]> words = new ArrayList<>(parts.length);
        for (Object part : parts) {
            switch (part) {
                case byte[] bytes -> words.add(bytes);
                case Collection<?> several -> words.addAll(words(several.toArray()));
                default -> words.add(part.toString().getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return words;
    }

    /** Appends the request as a RESP array. */
    public static void append(Args args, RespWriter to) {
        if (args.isRespArray()) {
            to.raw(args.array(), args.start(), args.end() - args.start());
            return;
        }
        to.array(args.count());
        appendArguments(args, to);
    }

    /** Appends the arguments without the array's header. */
    public static void appendArguments(Args args, RespWriter to) {
        for (int i = 0; i < args.count(); i++) {
            to.bulk(args, i);
        }
    }
}
