package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Loads RDB files of any version into a keyspace: values, expiry times, access statistics and function libraries. The
 * auxiliary data of modules is skipped, and a value of an unknown type aborts the load. Any defect causes an {@link
 * RdbException} with the byte offset; the keyspace is then incomplete and must be discarded. A foreign file (from Redis
 * or Valkey) is rejected only for defects that redis-server also rejects; the others are repaired and reported. Used by
 * the thread that owns the keyspace.
 */
public final class RdbReader {
    private static final long PROGRESS_BYTES = 1 << 20;
    private static final long SLICE_BYTES = 16 << 20;
    private static final int RECLAIMED = 1 << 16;

    private final RdbInput in;
    private final Keyspace keyspace;
    private final RdbListener listener;
    private Database database;
    private long keys;
    private long reported;
    private @Nullable Runnable slice;
    private long cutAt;
    private long keysCut;

    // Attributes that apply only to the next key.
    private long deadlineMillis;
    private long idleSeconds = -1;
    private int frequency = -1;
    private @Nullable String form;
    private final boolean foreign;
    private final ModuleData modules = new ModuleData();
    private boolean valkey;
    private @Nullable String unmarked; // the form of a key without a hint: empty in Balsa's files

    private RdbReader(RdbInput in, Keyspace keyspace, RdbListener listener, boolean foreign) {
        this.foreign = foreign;
        this.in = in;
        this.keyspace = keyspace;
        this.listener = listener;
        database = keyspace.database(0);
        in.onPart(keyspace.tier()::relieve);
    }

    /** False for a file that Balsa can load but Redis cannot, because it begins with {@link RdbFormat#MAGIC_LOST}. */
    public static boolean namesItsVersion(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String magic = new String(in.readNBytes(RdbFormat.MAGIC_BYTES), StandardCharsets.ISO_8859_1);
            return !magic.equals(RdbFormat.MAGIC_LOST);
        }
    }

    /** Loads a file into an empty keyspace; returns the number of keys. */
    public static long load(Path file, Keyspace keyspace, RdbListener listener) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return load(channel, keyspace, listener);
        }
    }

    /** Loads a file from its beginning. */
    public static long load(FileChannel channel, Keyspace keyspace, RdbListener listener) throws IOException {
        RdbReader reader = new RdbReader(new RdbInput(channel), keyspace, listener, false);
        reader.load();
        return reader.keys;
    }

    /**
     * Loads a file that another server wrote, from its beginning. Other data may follow the RDB content.
     *
     * @return the offset at which the RDB content ends
     */
    public static long loadForeign(FileChannel channel, Keyspace keyspace, RdbListener listener) throws IOException {
        RdbInput in = new RdbInput(channel);
        new RdbReader(in, keyspace, listener, true).load();
        return in.offset();
    }

    /**
     * As {@link #loadForeign}, for a file of any size: after each part is loaded, {@code slice} consumes its keys,
     * which are then removed.
     */
    public static void loadSlices(FileChannel channel, Keyspace keyspace, RdbListener listener, Runnable slice)
            throws IOException {
        RdbReader reader = new RdbReader(new RdbInput(channel), keyspace, listener, true);
        reader.slice = slice;
        reader.load();
        slice.run();
    }

    private void cut(Runnable taker) throws IOException {
        checkKeys();
        taker.run();
        keyspace.clear();
        while (keyspace.reclaim(RECLAIMED)) {
            // Free the memory.
        }
        cutAt = in.offset();
        keysCut = keys;
    }

    private void checkKeys() throws IOException {
        if (sizes() != keys - keysCut) {
            throw in.problem("a key occurs twice");
        }
    }

    private void load() throws IOException {
        keysCut = -sizes();
        int version = readHeader();
        while (readPart()) {
            keyspace.tier().relieve(null);
            if (slice != null && in.offset() - cutAt >= SLICE_BYTES) {
                cut(slice);
            }
            if (in.offset() - reported >= PROGRESS_BYTES) {
                reported = in.offset();
                listener.moved(reported, keys);
            }
        }
        if (version >= RdbFormat.CHECKSUM_SINCE_VERSION) {
            long expected = in.checksum();
            long written = in.readLong();
            // Redis writes 0 when rdbchecksum is off; Balsa never does.
            if ((written != 0 || version == RdbFormat.VERSION_LOST) && written != expected) {
                throw in.problem("wrong checksum: stored " + Long.toHexString(written) + ", computed "
                        + Long.toHexString(expected));
            }
        }
        modules.refuseKeys(in);
        if (in.left() != 0 && !foreign) {
            throw in.problem(in.left() + " bytes follow the end of the RDB data");
        }
        checkKeys();
        listener.moved(in.offset(), keys);
    }

    private int readHeader() throws IOException {
        byte[] magic = new byte[RdbFormat.MAGIC_BYTES];
        for (int i = 0; i < magic.length; i++) {
            magic[i] = (byte) in.readByte();
        }
        String header = new String(magic, StandardCharsets.ISO_8859_1);
        if (header.equals(RdbFormat.MAGIC_LOST)) {
            return RdbFormat.VERSION_LOST;
        }
        valkey = foreign && header.matches("VALKEY[0-9]{3}");
        if (!valkey && !header.matches("REDIS[0-9]{4}")) {
            throw in.problem("not an RDB file: it does not begin with REDIS and four digits");
        }
        int version = Integer.parseInt(header.substring(valkey ? 6 : 5));
        if (version < 1) {
            throw in.problem("unsupported RDB version " + version);
        }
        return version;
    }

    /** Reads up to and including the next key or section; false at the end. */
    private boolean readPart() throws IOException {
        int opcode = in.readByte();
        switch (opcode) {
            case RdbFormat.OPCODE_EOF -> {
                return false;
            }
            case RdbFormat.OPCODE_SELECT_DB -> select(in.readLength());
            case RdbFormat.OPCODE_RESIZE_DB -> {
                in.readLength();
                in.readLength();
            }
            case RdbFormat.OPCODE_AUX -> readField();
            case RdbFormat.OPCODE_EXPIRE_MILLIS -> deadlineMillis = positive(in.readLong());
            case RdbFormat.OPCODE_EXPIRE_SECONDS -> deadlineMillis = positive(in.readInt() * 1000L);
            case RdbFormat.OPCODE_FREQ -> frequency = in.readByte();
            case RdbFormat.OPCODE_IDLE -> idleSeconds = in.readLength();
            case RdbFormat.OPCODE_FUNCTION2 -> {
                in.readString();
                keyspace.libraries().add(in.copyOfString());
            }
            case RdbFormat.OPCODE_SLOT_INFO -> {
                in.readLength();
                in.readLength();
                in.readLength();
            }
            case RdbFormat.OPCODE_MODULE_AUX -> {
                String module = ModuleData.skip(in);
                if (foreign) {
                    listener.repaired("skipped the auxiliary data of module " + module);
                }
            }
            case RdbFormat.OPCODE_HASH_TEMPLATE, RdbFormat.OPCODE_KEY_METADATA -> readRedisSection(opcode);
            default -> readKey(opcode);
        }
        return true;
    }

    /** These opcodes have other meanings in Valkey. */
    private void readRedisSection(int opcode) throws IOException {
        if (valkey || !foreign) {
            throw unknownOpcode(opcode);
        } else if (opcode == RdbFormat.OPCODE_HASH_TEMPLATE) {
            in.hashTemplates().readTemplate();
        } else if (modules.skipKeyMetadata(in)) {
            listener.repaired("skipped the metadata that modules have attached to keys");
        }
    }

    private RdbException unknownOpcode(int opcode) {
        return in.problem("unknown kind of entry: " + opcode + (foreign ? ". Use 'balsa migrate --by scan'" : ""));
    }

    private void select(long index) throws IOException {
        if (index < 0 || index >= keyspace.databases()) {
            throw in.problem("database " + Long.toUnsignedString(index) + " is out of range: there are "
                    + keyspace.databases() + " databases");
        }
        database = keyspace.database((int) index);
    }

    /** Clamps an expiry time before 1970 to 1, which has equally expired, because 0 means "no TTL" here. */
    private static long positive(long millis) {
        return Math.max(1, millis);
    }

    private void readField() throws IOException {
        in.readString();
        String name = new String(in.string(), in.stringOffset(), in.stringLength(), StandardCharsets.UTF_8);
        in.readString();
        byte[] value = in.copyOfString();
        if (name.equals(RdbFormat.NEXT_FIELD)) {
            form = new String(value, StandardCharsets.UTF_8);
        } else if (name.equals(RdbFormat.INDEXES_FIELD)) {
            keyspace.indexDefinitions(value);
        } else if (name.equals(RdbFormat.FORMS_FIELD)) {
            unmarked = "";
            form = unmarked;
        } else {
            listener.field(name, value);
        }
    }

    private void readKey(int type) throws IOException {
        if (type >= RdbFormat.OPCODE_MIN) {
            throw unknownOpcode(type);
        }
        in.readString();
        byte[] key = in.copyOfString();
        if (readValue(type, key)) {
            if (idleSeconds >= 0 || frequency >= 0) {
                setStatistics(key);
            }
            keys++;
        }
        deadlineMillis = 0;
        idleSeconds = -1;
        frequency = -1;
        form = unmarked;
    }

    /** Returns false if the key is skipped. */
    private boolean readValue(int type, byte[] key) throws IOException {
        try {
            return type == RdbFormat.TYPE_MODULE ? readModuleValue(key) : readNativeValue(type, key);
        } catch (OutOfSpaceException e) {
            throw in.problem("the data does not fit: " + e.getMessage());
        }
    }

    /** Returns false if the key is skipped because its type is not built in, which fails the load at its end. */
    private boolean readModuleValue(byte[] key) throws IOException {
        long id = in.readLength();
        if (foreign && ModuleFormat.typeOf(id) == null) {
            modules.skipKey(id, in, shown(key));
            return false;
        }
        try {
            ModuleFormat.read(id, in, new Target(database, key, deadlineMillis, form));
            return true;
        } catch (RdbException e) {
            throw in.problem("the key '" + shown(key) + "': " + e.problem());
        }
    }

    /** Returns false if the key is skipped because its collection is empty. */
    private boolean readNativeValue(int written, byte[] key) throws IOException {
        int type = valkey ? RdbFormat.ofValkey(written) : written;
        if (!ValueFormat.isKnown(type)) {
            throw in.problem("the key '" + shown(key) + "' is a "
                    + (valkey ? "value of a newer Valkey" : RdbFormat.typeName(type)) + " (type " + written
                    + "), which cannot be loaded" + (foreign ? ": delete or convert it at the source" : ""));
        }
        if (foreign) {
            in.enableRepair(what -> listener.repaired("key '" + shown(key) + "': " + what));
        }
        try {
            ValueFormat.read(type, in, database, key, deadlineMillis, form);
            return true;
        } catch (RdbException e) {
            if (!foreign || !e.isEmptyValue()) {
                throw e;
            }
            listener.repaired("key '" + shown(key) + "' is empty and was skipped");
            return false;
        }
    }

    private void setStatistics(byte[] key) {
        long ref = database.findKey(key, 0, key.length);
        if (ref != Keyspace.MISSING && idleSeconds >= 0) {
            database.setIdleSeconds(ref, idleSeconds);
        }
        if (ref != Keyspace.MISSING && frequency >= 0) {
            database.setFrequency(ref, frequency);
        }
    }

    private long sizes() {
        long sum = 0;
        for (int i = 0; i < keyspace.databases(); i++) {
            sum += keyspace.database(i).size();
        }
        return sum;
    }

    private static String shown(byte[] key) {
        String text = new String(key, 0, Math.min(key.length, 64), StandardCharsets.ISO_8859_1);
        return text.replaceAll("[^ -~]", "?") + (key.length > 64 ? "..." : "");
    }
}
