package dev.balsa.proto.search;

import org.jspecify.annotations.Nullable;

/** A place on the sphere that the geo commands of Redis use, in degrees. */
public record GeoPoint(double longitude, double latitude) {
    public static final double EARTH_RADIUS_METERS = 6_372_797.560856;
    private static final double LATITUDE_MAX = 85.05112878;

    /** Returns null unless both coordinates are in range. */
    public static @Nullable GeoPoint of(double longitude, double latitude) {
        return Math.abs(longitude) <= 180 && Math.abs(latitude) <= LATITUDE_MAX
                ? new GeoPoint(longitude, latitude)
                : null;
    }

    /** Reads a longitude and a latitude that a comma or a space separates; null for any other text. */
    public static @Nullable GeoPoint parse(String text) {
        int at = text.contains(",") ? text.indexOf(',') : text.indexOf(' ');
        return at < 0
                ? null
                : of(
                        Numbers.parse(text.substring(0, at).trim()),
                        Numbers.parse(text.substring(at + 1).trim()));
    }

    /** Returns the distance by the haversine formula. */
    public double metersTo(GeoPoint other) {
        double u = StrictMath.sin(Math.toRadians(other.latitude - latitude) / 2);
        double v = StrictMath.sin(Math.toRadians(other.longitude - longitude) / 2);
        double cosines = StrictMath.cos(Math.toRadians(latitude)) * StrictMath.cos(Math.toRadians(other.latitude));
        return 2 * EARTH_RADIUS_METERS * StrictMath.asin(Math.sqrt(Math.min(1, u * u + cosines * v * v)));
    }
}
