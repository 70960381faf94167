package dev.balsa.node.command.series;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.series.Labels;
import dev.balsa.node.type.series.Links;
import dev.balsa.node.type.series.Series;
import dev.balsa.node.type.series.SeriesType;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesReplies;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A key that is missing or holds a time series, opened for one command. Valid until another key changes. */
final class SeriesKey {
    static final SeriesType TYPE = ModuleTypes.of(SeriesType.class);
    static final String MISSING = "the key does not exist";

    private final Call call;
    private final ModuleKey key;

    private SeriesKey(Call call, ModuleKey key) {
        this.call = call;
        this.key = key;
    }

    /** Opens the key in an argument, and refuses a value of another type. */
    static SeriesKey at(Call call, int i) {
        return new SeriesKey(call, ModuleRows.key(call, i, TYPE));
    }

    static SeriesKey existing(Call call, int i) {
        SeriesKey key = at(call, i);
        SeriesException.check(key.exists(), MISSING);
        return key;
    }

    /** Returns null unless the key holds a series. */
    static @Nullable SeriesKey named(Call call, String name) {
        byte[] bytes = SeriesReplies.bytes(name);
        long ref = call.db().find(bytes, 0, bytes.length);
        return seriesAt(call.db(), ref) == null
                ? null
                : new SeriesKey(call, new ModuleKey(call.db(), TYPE, bytes, 0, bytes.length, ref));
    }

    /** Returns null unless the reference is that of a series. */
    static @Nullable Series seriesAt(Database db, long ref) {
        return ref != Keyspace.MISSING
                        && db.type(ref) == ValueType.MODULE
                        && db.isLarge(ref)
                        && db.large(ref) instanceof Series series
                ? series
                : null;
    }

    Call call() {
        return call;
    }

    boolean exists() {
        return key.exists();
    }

    long ref() {
        return key.ref();
    }

    String name() {
        return new String(call.db().key(key.ref()), StandardCharsets.ISO_8859_1);
    }

    Series series() {
        return (Series) call.db().large(key.ref());
    }

    Series forWrite() {
        return (Series) key.forWrite();
    }

    /** Returns the links that hold under this key. */
    Links links() {
        return series().links().under(name());
    }

    void links(Links changed) {
        key.retag(() -> forWrite().links(changed));
    }

    void labels(Labels changed) {
        key.retag(() -> forWrite().labels(changed));
    }

    void create(SeriesOptions options) {
        Labels labels = Objects.requireNonNullElse(options.labels(), Labels.NONE);
        key.account().chargeObjects(1, SeriesOptions.heapBytes(labels));
        Series series = new Series(TYPE, key.space(), options.isCompressed());
        series.settings(options.settings());
        series.labels(labels);
        key.put(series);
    }
}
