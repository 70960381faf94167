package dev.balsa.node.search;

import java.util.ArrayList;
import java.util.List;
import org.locationtech.jts.geom.Coordinate;

/*
 * JTS works in a plane, so an edge on the sphere is halved until its parts are straight in longitude and latitude.
 * Halfway between two longitudes, the great circle has the latitude
 *
 *     tan(middle) = (tan(a) + tan(b)) / (2 cos(half the difference in longitude))
 *
 * The result does not depend on the direction of the edge, so two polygons with a common edge still touch.
 */

/** Bends the edges of a ring along great circles. Used once. */
final class GreatCircles {
    /** About a meter. */
    private static final double TOLERANCE_DEGREES = 1e-5;

    /** An edge across the equator bends both ways, so its middle shows no deviation. This much of one is straight. */
    private static final double CROSSING_DEGREES = 0.5;

    private final List<Coordinate> points = new ArrayList<>();
    private final Runnable onPoint;

    private GreatCircles(Runnable onPoint) {
        this.onPoint = onPoint;
    }

    /** @param onPoint called for each point that is added */
    static Coordinate[] follow(Coordinate[] ring, Runnable onPoint) {
        GreatCircles path = new GreatCircles(onPoint);
        for (int i = 0; i < ring.length; i++) {
            if (i > 0) {
                path.addBetween(ring[i - 1], ring[i]);
            }
            path.points.add(ring[i]);
        }
        return path.points.toArray(Coordinate[]::new);
    }

    private void addBetween(Coordinate from, Coordinate to) {
        double width = Math.abs(to.x - from.x);
        // An edge from -180 to 180 circles the earth.
        if (width <= TOLERANCE_DEGREES || width > 180) {
            return;
        }
        double tangent = (tan(from.y) + tan(to.y)) / (2 * StrictMath.cos(StrictMath.toRadians(width / 2)));
        Coordinate middle = new Coordinate((from.x + to.x) / 2, StrictMath.toDegrees(StrictMath.atan(tangent)));
        double length = StrictMath.hypot(width, to.y - from.y);
        double deviation = Math.abs(middle.y - (from.y + to.y) / 2) * width / length;
        if (deviation > TOLERANCE_DEGREES || from.y * to.y < 0 && length > CROSSING_DEGREES) {
            onPoint.run();
            addBetween(from, middle);
            points.add(middle);
            addBetween(middle, to);
        }
    }

    private static double tan(double degrees) {
        return StrictMath.tan(StrictMath.toRadians(degrees));
    }
}
