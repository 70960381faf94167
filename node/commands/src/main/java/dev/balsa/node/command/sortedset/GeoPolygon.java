package dev.balsa.node.command.sortedset;

/** The polygon of GEOSEARCH BYPOLYGON. Its edges are straight in the plane of longitude and latitude. Immutable. */
final class GeoPolygon {
    private final double[] longitudes;
    private final double[] latitudes;

    GeoPolygon(double[] longitudes, double[] latitudes) {
        this.longitudes = longitudes;
        this.latitudes = latitudes;
    }

    /** Returns a circle that contains the polygon. Its center is the mean of the vertices on the unit sphere. */
    Geohash.Area bounds() {
        double x = 0;
        double y = 0;
        double z = 0;
        for (int i = 0; i < longitudes.length; i++) {
            double longitude = StrictMath.toRadians(longitudes[i]);
            double latitude = StrictMath.toRadians(latitudes[i]);
            x += StrictMath.cos(latitude) * StrictMath.cos(longitude);
            y += StrictMath.cos(latitude) * StrictMath.sin(longitude);
            z += StrictMath.sin(latitude);
        }
        double longitude = StrictMath.toDegrees(StrictMath.atan2(y, x));
        double latitude = Math.clamp(StrictMath.toDegrees(StrictMath.atan2(z, StrictMath.hypot(x, y))), -85.0, 85.0);
        double radius = 0;
        for (int i = 0; i < longitudes.length; i++) {
            // The sum of a path along a meridian and one along the equator bounds the distance to any point in between.
            radius = Math.max(radius, Math.abs(latitudes[i] - latitude) + Math.abs(longitudes[i] - longitude));
        }
        radius *= Geohash.distance(0, 0, 1, 0) * 1.001;
        return new Geohash.Area(longitude, latitude, false, radius, radius, 1);
    }

    /** Applies the even-odd rule. */
    boolean contains(double longitude, double latitude) {
        boolean inside = false;
        for (int i = 0, j = longitudes.length - 1; i < longitudes.length; j = i++) {
            inside ^= (latitudes[i] > latitude) != (latitudes[j] > latitude)
                    && longitude
                            < longitudes[i]
                                    + (longitudes[j] - longitudes[i])
                                            * (latitude - latitudes[i])
                                            / (latitudes[j] - latitudes[i]);
        }
        return inside;
    }
}
