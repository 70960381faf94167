package dev.balsa.node.command.sortedset;

import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.LongRows;
import dev.balsa.node.engine.SortedSetResult;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import org.jspecify.annotations.Nullable;

/** Parses, runs and answers GEOSEARCH and related commands. One instance serves one call. */
final class GeoSearch {
    // The columns of the table of matches.
    private static final int NAME = 0;
    private static final int SCORE = 2;
    private static final int DISTANCE = 3;

    private static final String NO_RADIUS = "ERR need numeric radius";
    private static final String NEGATIVE_RADIUS = "ERR radius cannot be negative";
    private static final String NO_WIDTH = "ERR need numeric width";
    private static final String NO_HEIGHT = "ERR need numeric height";
    private static final String NEGATIVE_BOX = "ERR height or width cannot be negative";
    private static final String NO_MEMBER = "ERR could not decode requested zset member";
    private static final String NO_COUNT = "ERR COUNT must be > 0";
    private static final String ANY_WITHOUT_COUNT = "ERR the ANY argument requires COUNT argument";
    private static final String STORE_WITH = " is not compatible with WITHDIST, WITHHASH and WITHCOORD options";
    private static final String ONE_START = "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ";
    private static final String ONE_SHAPE = "ERR exactly one of BYRADIUS and BYBOX can be specified for ";

    private static final int ANY_ORDER = 0;
    private static final int ASCENDING = 1;
    private static final int DESCENDING = -1;

    private final Call call;
    private final Args args;
    private final boolean searches;
    private final boolean mayStore;
    private final int keyAt;
    private int storeAt;

    // The center and the extent of the search.
    private boolean hasPlace;
    private boolean hasShape;
    private boolean isBox;
    private double longitude;
    private double latitude;
    private double width;
    private double height;
    private double unit;
    private @Nullable GeoPolygon polygon;

    private boolean withDistance;
    private boolean withHash;
    private boolean withPlace;
    private boolean storesDistance;
    private boolean any;
    private int sort = ANY_ORDER;
    private long count;

    private boolean exists;

    private GeoSearch(Call call, boolean searches, boolean mayStore, int keyAt) {
        this.call = call;
        args = call.args();
        this.searches = searches;
        this.mayStore = mayStore;
        this.keyAt = keyAt;
    }

    /**
     * GEOSEARCH key FROMMEMBER member | FROMLONLAT longitude latitude BYRADIUS radius unit | BYBOX width height unit
     * [ASC | DESC] [COUNT count [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH], or with {@code stores} GEOSEARCHSTORE
     * destination source ... [STOREDIST].
     */
    static void search(Call call, boolean stores) {
        GeoSearch search = new GeoSearch(call, true, stores, stores ? 2 : 1);
        search.storeAt = stores ? 1 : 0;
        SortedSets sets = search.open();
        if (sets != null && search.readsOptions(sets, stores ? 3 : 2) && search.isComplete()) {
            search.run(sets);
        }
    }

    /**
     * GEORADIUS key longitude latitude radius unit, or GEORADIUSBYMEMBER key member radius unit, then [WITHCOORD]
     * [WITHDIST] [WITHHASH] [COUNT count [ANY]] [ASC | DESC]; where it may store, [STORE key | STOREDIST key].
     */
    static void radius(Call call, boolean byMember, boolean mayStore) {
        GeoSearch search = new GeoSearch(call, false, mayStore, 1);
        SortedSets sets = search.open();
        int distanceAt = byMember ? 3 : 4;
        if (sets == null) {
            return;
        }
        boolean reads;
        if (byMember && !search.exists) {
            // For a missing key, Redis validates neither the member nor the radius.
            search.hasPlace = true;
            search.hasShape = true;
            reads = true;
        } else {
            reads = (byMember ? search.readsMember(sets, 2) : search.readsPlace(2)) && search.readsRadius(distanceAt);
        }
        if (reads && search.readsOptions(sets, distanceAt + 2) && search.isComplete()) {
            search.run(sets);
        }
    }

    private @Nullable SortedSets open() {
        long ref = call.find(keyAt);
        exists = ref != MISSING;
        if (exists && call.replyIfWrongType(ref, ValueType.ZSET)) {
            return null;
        }
        SortedSets sets = call.sortedSets();
        sets.open(call.db(), ref);
        return sets;
    }

    // -- arguments ------------------------------------------------------------------------------------------------

    private boolean readsOptions(SortedSets sets, int from) {
        int last = args.count() - 1;
        for (int i = from; i <= last; i++) {
            int left = last - i;
            if (args.is(i, "WITHDIST")) {
                withDistance = true;
            } else if (args.is(i, "WITHHASH")) {
                withHash = true;
            } else if (args.is(i, "WITHCOORD")) {
                withPlace = true;
            } else if (args.is(i, "ANY")) {
                any = true;
            } else if (args.is(i, "ASC")) {
                sort = ASCENDING;
            } else if (args.is(i, "DESC")) {
                sort = DESCENDING;
            } else if (args.is(i, "COUNT") && left >= 1) {
                if (!readsCount(++i)) {
                    return false;
                }
            } else {
                int taken = searches ? searchOption(sets, i, left) : storeOption(i, left);
                if (taken <= 0) {
                    if (taken == 0) {
                        call.reply().error(SYNTAX);
                    }
                    return false;
                }
                i += taken - 1;
            }
        }
        return true;
    }

    /** Returns the number of arguments of a GEORADIUS option, or 0 if it is not one. */
    private int storeOption(int i, int left) {
        boolean distance = args.is(i, "STOREDIST");
        if (!mayStore || left < 1 || !(distance || args.is(i, "STORE"))) {
            return 0;
        }
        storesDistance = distance;
        storeAt = i + 1;
        return 2;
    }

    /** Returns the number of arguments of a GEOSEARCH option, 0 if it is not one, or -1 after an error reply. */
    private int searchOption(SortedSets sets, int i, int left) {
        if (args.is(i, "FROMMEMBER") && left >= 1 && !hasPlace) {
            return readsMember(sets, i + 1) ? 2 : -1;
        }
        if (args.is(i, "FROMLONLAT") && left >= 2 && !hasPlace) {
            return readsPlace(i + 1) ? 3 : -1;
        }
        if (args.is(i, "BYRADIUS") && left >= 2 && !hasShape) {
            return readsRadius(i + 1) ? 3 : -1;
        }
        if (args.is(i, "BYBOX") && left >= 3 && !hasShape) {
            return readsBox(i + 1) ? 4 : -1;
        }
        if (args.is(i, "BYPOLYGON") && left >= 2 && !hasShape && !hasPlace && call.supports(Feature.REDIS_8)) {
            return readPolygon(i + 1);
        }
        if (mayStore && args.is(i, "STOREDIST")) {
            storesDistance = true;
            return 1;
        }
        return 0;
    }

    /** Returns the number of arguments of the option, or -1 after an error reply. */
    private int readPolygon(int countAt) {
        if (!call.readsInteger(countAt, "ERR invalid number of vertices")) {
            return -1;
        }
        if (call.number() < 3 || call.number() > (args.count() - countAt - 1) / 2) {
            call.reply().error("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
            return -1;
        }
        double[] longitudes = new double[(int) call.number()];
        double[] latitudes = new double[longitudes.length];
        for (int i = 0; i < longitudes.length; i++) {
            if (!readsPlace(countAt + 1 + 2 * i)) {
                return -1;
            }
            longitudes[i] = longitude;
            latitudes[i] = latitude;
        }
        polygon = new GeoPolygon(longitudes, latitudes);
        hasShape = true;
        unit = 1;
        call.rewrite().result(1);
        return 2 + 2 * longitudes.length;
    }

    private boolean readsCount(int i) {
        if (!call.readsInteger(i)) {
            return false;
        }
        count = call.number();
        return count > 0 || refuses(NO_COUNT);
    }

    private boolean readsPlace(int i) {
        hasPlace = GeoCommands.isPlace(call, i);
        longitude = GeoCommands.number(args, i);
        latitude = GeoCommands.number(args, i + 1);
        return hasPlace;
    }

    private boolean readsMember(SortedSets sets, int i) {
        hasPlace = true;
        if (!exists) {
            return true;
        }
        if (!sets.find(args.array(), args.offset(i), args.length(i))) {
            return refuses(NO_MEMBER);
        }
        longitude = Geohash.longitude((long) sets.score());
        latitude = Geohash.latitude((long) sets.score());
        return true;
    }

    private boolean readsRadius(int i) {
        hasShape = true;
        width = GeoCommands.number(args, i);
        height = width;
        if (Double.isNaN(width)) {
            return refuses(NO_RADIUS);
        }
        return width < 0 ? refuses(NEGATIVE_RADIUS) : readsUnit(i + 1);
    }

    private boolean readsBox(int i) {
        hasShape = true;
        isBox = true;
        width = GeoCommands.number(args, i);
        height = GeoCommands.number(args, i + 1);
        if (Double.isNaN(width)) {
            return refuses(NO_WIDTH);
        }
        if (Double.isNaN(height)) {
            return refuses(NO_HEIGHT);
        }
        return width < 0 || height < 0 ? refuses(NEGATIVE_BOX) : readsUnit(i + 2);
    }

    private boolean readsUnit(int i) {
        unit = GeoCommands.unit(call, i);
        return !Double.isNaN(unit);
    }

    private boolean isComplete() {
        String name = call.cText(0);
        if (storeAt != 0 && (withDistance || withHash || withPlace)) {
            return refuses((searches ? "ERR GEOSEARCHSTORE" : "ERR STORE option in GEORADIUS") + STORE_WITH);
        }
        if (!hasPlace) {
            return refuses(ONE_START + name);
        }
        if (!hasShape) {
            return refuses(ONE_SHAPE + name);
        }
        return !any || count > 0 || refuses(ANY_WITHOUT_COUNT);
    }

    private boolean refuses(String error) {
        call.reply().error(error);
        return false;
    }

    // -- search ---------------------------------------------------------------------------------------------------

    private void run(SortedSets sets) {
        call.withWorkingMemory(memory -> {
            LongRows found = new LongRows(memory, DISTANCE + 1, 0);
            if (exists) {
                find(sets, found);
            }
            // Ties, and all members if no order is needed, stay in the order found.
            if (sort != ANY_ORDER || count > 0 && !any) {
                found.sort((a, b) -> found.compareDoubles(a, b, DISTANCE));
            }
            int replied = (int) (count > 0 ? Math.min(count, found.size()) : found.size());
            if (storeAt != 0) {
                store(sets, found, replied);
            } else {
                reply(found, replied);
            }
        });
    }

    /** Collects the members inside the area. The distances are negative for a descending order. */
    private void find(SortedSets sets, LongRows found) {
        Geohash.Area area =
                polygon != null ? polygon.bounds() : new Geohash.Area(longitude, latitude, isBox, width, height, unit);
        for (Geohash.Cell cell : area.cells()) {
            int inCell = sets.selectScores(cell.firstScore(), false, cell.endScore(), true);
            for (int i = 0; i < inCell; i++) {
                if (any && found.size() >= count) {
                    return;
                }
                if (i == 0) {
                    sets.seek(sets.from());
                } else {
                    sets.step(false);
                }
                long hash = (long) sets.score();
                double meters = area.distanceInside(Geohash.longitude(hash), Geohash.latitude(hash));
                if (!Double.isNaN(meters)
                        && (polygon == null || polygon.contains(Geohash.longitude(hash), Geohash.latitude(hash)))) {
                    int row = found.add();
                    found.setString(row, NAME, sets.member());
                    found.setDouble(row, SCORE, sets.score());
                    found.setDouble(row, DISTANCE, (sort == DESCENDING ? -meters : meters) / unit);
                }
            }
        }
    }

    private void reply(LongRows found, int replied) {
        StringView view = new StringView(call.db().segment());
        RespWriter reply = call.reply();
        int parts = (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withPlace ? 1 : 0);
        reply.array(replied);
        for (int i = 0; i < replied; i++) {
            if (parts > 0) {
                reply.array(1L + parts);
            }
            Strings.reply(reply, found.getString(i, NAME, view));
            if (withDistance) {
                GeoCommands.replyDistance(reply, Math.abs(found.getDouble(i, DISTANCE)));
            }
            if (withHash) {
                reply.integer((long) found.getDouble(i, SCORE));
            }
            if (withPlace) {
                GeoCommands.replyPlace(reply, (long) found.getDouble(i, SCORE));
            }
        }
    }

    private void store(SortedSets sets, LongRows found, int stored) {
        StringView view = new StringView(call.db().segment());
        try (SortedSetResult result = new SortedSetResult(call.db(), null)) {
            for (int i = 0; i < stored; i++) {
                byte[] name = found.getString(i, NAME, view).copy();
                result.add(
                        name,
                        name.length,
                        storesDistance ? Math.abs(found.getDouble(i, DISTANCE)) : found.getDouble(i, SCORE));
            }
            result.store(sets, args.array(), args.offset(storeAt), args.length(storeAt));
        }
        call.reply().integer(stored);
    }
}
