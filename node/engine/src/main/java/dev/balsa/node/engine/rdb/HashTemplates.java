package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.StringView;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/*
 *     opcode 242   id, count, field ...                     a template, before the keys that refer to it
 *     29           fields, a listpack of id, value ...      in payloads
 *     30           a listpack of id, value ...              in files
 *     31           fields, value ...                        in payloads
 *     32           id, value ...                            in files
 *
 * fields:  0, a listpack of field ...     or     1, count, field ...
 */

/** Reads RDB 15 hashes that share their field names, and stores them as ordinary hashes. One instance per input. */
final class HashTemplates {
    private static final int TYPE_LISTPACK = 29;
    private static final int TYPE_LISTPACK_REFERENCE = 30;
    private static final int TYPE_ARRAY = 31;
    private static final int TYPE_ARRAY_REFERENCE = 32;
    private static final int FIELDS_LISTPACK = 0;
    private static final int FIELDS_STRINGS = 1;

    private final Map<String, List<byte[]>> fieldsById = new TreeMap<>();
    private final RdbInput in;

    HashTemplates(RdbInput in) {
        this.in = in;
    }

    static boolean isKnown(int code) {
        return code >= TYPE_LISTPACK && code <= TYPE_ARRAY_REFERENCE;
    }

    void readTemplate() throws IOException {
        fieldsById.put(Long.toString(in.readLength()), strings(in.readCount(1)));
    }

    void readHash(int code, Target target) throws IOException {
        List<byte[]> fields;
        List<byte[]> values;
        switch (code) {
            case TYPE_LISTPACK -> {
                fields = inlineFields();
                values = listpack();
                values.removeFirst();
            }
            case TYPE_LISTPACK_REFERENCE -> {
                values = listpack();
                fields = template(new String(values.removeFirst(), StandardCharsets.ISO_8859_1));
            }
            default -> {
                fields = code == TYPE_ARRAY ? inlineFields() : template(Long.toString(in.readLength()));
                values = strings(fields.size());
            }
        }
        if (fields.size() != values.size()) {
            throw in.problem("a hash has " + values.size() + " values for " + fields.size() + " fields");
        }
        HashFormat.store(in, target, hash -> {
            for (int i = 0; i < fields.size(); i++) {
                hash.add(fields.get(i), values.get(i));
            }
        });
    }

    private List<byte[]> template(String id) throws IOException {
        List<byte[]> fields = fieldsById.get(id);
        if (fields == null) {
            throw in.problem("a hash refers to a template that is not defined");
        }
        return fields;
    }

    private List<byte[]> inlineFields() throws IOException {
        long format = in.readLength();
        if (format != FIELDS_LISTPACK && format != FIELDS_STRINGS) {
            throw in.problem("unknown format of a hash template: " + format);
        }
        return format == FIELDS_LISTPACK ? listpack() : strings(in.readCount(1));
    }

    private List<byte[]> strings(int count) throws IOException {
        List<byte[]> strings = new ArrayList<>();
        while (strings.size() < count) {
            in.readString();
            strings.add(in.copyOfString());
        }
        return strings;
    }

    /** Returns at least one entry. */
    private List<byte[]> listpack() throws IOException {
        in.readString();
        MemorySegment segment = MemorySegment.ofArray(in.copyOfString());
        Listpack pack = new Listpack(segment);
        if (!pack.isValid(0, in.stringLength()) || pack.first(0) == Listpack.NONE) {
            throw in.problem("a damaged listpack");
        }
        StringView view = new StringView(segment);
        List<byte[]> entries = new ArrayList<>();
        for (long p = pack.first(0); p != Listpack.NONE; p = pack.next(p)) {
            entries.add(view.entry(p).copy());
        }
        return entries;
    }
}
