package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.SearchException;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.index.hprtree.HPRtree;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.operation.valid.TopologyValidationError;
import org.locationtech.jts.util.AssertionFailedException;

/*
 * JTS cannot be interrupted, and takes quadratic time for edges whose bounding boxes overlap. Such pairs are therefore
 * counted first, in an R-tree, and a limit of that count ends the work alike on every replica.
 */

/** A point or a polygon of a GEOSHAPE field or of a query. Owned by the engine thread. */
final class Shape {
    /** Products of larger coordinates could overflow. */
    private static final double FLAT_MAX = 1e100;
    /** Testing a point against an edge costs this part of a pair of edges. */
    private static final int TESTS_PER_PAIR = 16;

    /** An estimate of the heap for a point of a query, with its share of the trees. */
    private static final long POINT_BYTES = 160;

    private static final Pattern TEXT = Pattern.compile("(?i)\\s*+(POINT|POLYGON)\\s*+\\([-+.,()e\\d\\s]++");

    private final Geometry geometry;

    /** How the shape of a document relates to that of a query, as defined by the OGC. */
    enum Relation {
        WITHIN,
        CONTAINS,
        INTERSECTS,
        DISJOINT
    }

    /** Limits the shapes of one document or one query, or the comparisons of one query. */
    static final class Limit {
        private static final int POINTS_MAX = 100_000;
        /** Points and pairs of edges: a few seconds. */
        private static final long WORK_MAX = 10_000_000;

        private long points;
        private long work;

        private void addPoints(long more) {
            points += more;
            if (points > POINTS_MAX) {
                throw SearchException.limit(
                        "Invalid geometry: the shapes of a document or a query can have " + POINTS_MAX + " points");
            }
        }

        private void spend(long more) {
            work += more;
            if (work > WORK_MAX) {
                throw SearchException.limit("ERR the shapes need more than " + WORK_MAX
                        + " comparisons of edges: use simpler shapes, or add a filter");
            }
        }
    }

    private Shape(Geometry geometry) {
        this.geometry = geometry;
    }

    /**
     * Reads well-known text, and refuses a shape that is not valid in a coordinate system.
     *
     * @param isCurved whether the edges are great circles
     */
    static Shape validated(String text, Field.Coordinates system, boolean isCurved, Limit limit) {
        if (!TEXT.matcher(text).matches()) {
            throw invalid("use POINT or POLYGON in well-known text");
        }
        limit.addPoints(1 + text.chars().filter(c -> c == ',').count());
        Shape given = parse(text);
        given.rings().forEach(ring -> check(ring, system));
        Shape shape = isCurved ? given.curved(() -> limit.addPoints(1)) : given;
        limit.spend(shape.rings().count() * shape.geometry.getNumPoints() / TESTS_PER_PAIR);
        shape.countOverlaps(shape.edges(), limit);
        TopologyValidationError error = new IsValidOp(shape.geometry).getValidationError();
        if (error != null) {
            throw invalid(error.getMessage());
        }
        return shape;
    }

    /** Reads a text that {@link #validated} has accepted. */
    static Shape of(String text, boolean isCurved) {
        return isCurved ? parse(text).curved(() -> {}) : parse(text);
    }

    private Shape curved(Runnable onPoint) {
        if (!(geometry instanceof Polygon)) {
            return this;
        }
        GeometryFactory factory = geometry.getFactory();
        LinearRing[] all = rings().map(ring -> factory.createLinearRing(GreatCircles.follow(ring, onPoint)))
                .toArray(LinearRing[]::new);
        return new Shape(factory.createPolygon(all[0], Arrays.copyOfRange(all, 1, all.length)));
    }

    private static Shape parse(String text) {
        try {
            return new Shape(new WKTReader().read(text));
        } catch (ParseException | IllegalArgumentException | AssertionFailedException _) {
            throw invalid("a point is two numbers, and a ring has at least four points and ends with its first");
        }
    }

    private static void check(Coordinate[] ring, Field.Coordinates system) {
        boolean isFlat = system == Field.Coordinates.FLAT;
        for (int i = 0; i < ring.length; i++) {
            if (!(Math.abs(ring[i].x) <= (isFlat ? FLAT_MAX : 180)
                    && Math.abs(ring[i].y) <= (isFlat ? FLAT_MAX : 90))) {
                throw invalid("a coordinate is out of range");
            }
            double span = Math.abs(ring[i].x - ring[Math.max(0, i - 1)].x);
            if (!isFlat && span > 180 && span < 360) {
                throw SearchException.limit("Invalid geometry: an edge spans more than 180 degrees: add a point, or cut"
                        + " the polygon at longitude 180");
            }
        }
    }

    private static SearchException invalid(String reason) {
        return new SearchException("Invalid geometry: " + reason);
    }

    /** A point counts as a ring. */
    private Stream<Coordinate[]> rings() {
        return geometry instanceof Polygon polygon
                ? IntStream.rangeClosed(0, polygon.getNumInteriorRing())
                        .mapToObj(i -> i == 0 ? polygon.getExteriorRing() : polygon.getInteriorRingN(i - 1))
                        .map(Geometry::getCoordinates)
                : Stream.<Coordinate[]>of(geometry.getCoordinates());
    }

    private void forEachEdge(Consumer<Envelope> visitor) {
        rings().forEach(ring ->
                IntStream.range(1, ring.length).forEach(i -> visitor.accept(new Envelope(ring[i - 1], ring[i]))));
    }

    private HPRtree edges() {
        HPRtree tree = new HPRtree();
        forEachEdge(box -> tree.insert(box, box));
        return tree;
    }

    private void countOverlaps(HPRtree otherEdges, Limit limit) {
        forEachEdge(box -> otherEdges.query(box, _ -> limit.spend(1)));
    }

    // -- the entry of an index --------------------------------------------------------------------------------------

    /** Returns the bounding box, which begins with {@link #left}. */
    String term() {
        Envelope box = geometry.getEnvelopeInternal();
        return Term.ofNumber(box.getMinX())
                + Term.ofNumber(box.getMaxX())
                + Term.ofNumber(box.getMinY())
                + Term.ofNumber(box.getMaxY());
    }

    double left() {
        return geometry.getEnvelopeInternal().getMinX();
    }

    double right() {
        return geometry.getEnvelopeInternal().getMaxX();
    }

    /** Returns false if the bounding box in an entry decides the relation: as true for DISJOINT, and else as false. */
    boolean needsTest(Relation relation, byte[] entry) {
        Envelope own = geometry.getEnvelopeInternal();
        Envelope box = new Envelope(side(entry, 0), side(entry, 1), side(entry, 2), side(entry, 3));
        return switch (relation) {
            case WITHIN -> own.covers(box);
            case CONTAINS -> box.covers(own);
            case INTERSECTS, DISJOINT -> own.intersects(box);
        };
    }

    private static double side(byte[] entry, int number) {
        return Term.number(entry, Term.FIELD_BYTES + number * Double.BYTES);
    }

    /** Compares the shapes of documents with this one. Used for one query. */
    final class Comparison {
        private final RelateNG prepared = RelateNG.prepare(geometry);
        private final HPRtree edges = edges();
        private final long ringCount = rings().count();
        private final Limit limit;

        Comparison(Limit limit) {
            this.limit = limit;
        }

        long heapBytes() {
            return POINT_BYTES * geometry.getNumPoints();
        }

        boolean holds(Relation relation, Shape document) {
            int points = document.geometry.getNumPoints();
            limit.spend(points + ringCount - 1 + ringCount * points / TESTS_PER_PAIR);
            document.countOverlaps(edges, limit);
            // A ring is located by the edges that a horizontal ray from its first point crosses.
            document.rings()
                    .map(ring -> new Envelope(left(), right(), ring[0].y, ring[0].y))
                    .forEach(ray -> edges.query(ray, _ -> limit.spend(1)));
            return prepared.evaluate(
                    document.geometry,
                    switch (relation) {
                        case WITHIN -> RelatePredicate.contains();
                        case CONTAINS -> RelatePredicate.within();
                        case INTERSECTS -> RelatePredicate.intersects();
                        case DISJOINT -> RelatePredicate.disjoint();
                    });
        }
    }
}
