package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.search.Field.Coordinates;
import dev.balsa.proto.search.SearchException;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These tests also show that the package has all classes of JTS that shapes need. */
class ShapeTest {
    private static Shape flat(String text) {
        return Shape.validated(text, Coordinates.FLAT, false, new Shape.Limit());
    }

    private static boolean holds(Shape document, Shape.Relation relation, Shape query) {
        return query.new Comparison(new Shape.Limit()).holds(relation, document);
    }

    private static String ring(int points, IntFunction<String> point) {
        List<String> all = IntStream.range(0, points).mapToObj(point).toList();
        return "(" + String.join(",", all) + "," + all.getFirst() + ")";
    }

    /** A small grid makes shapes touch in all ways. */
    private static String randomText(Random random) {
        IntFunction<String> point = _ -> random.nextInt(6) + " " + random.nextInt(6);
        String text = switch (random.nextInt(5)) {
            case 0 -> "POINT(" + point.apply(0) + ")";
            case 1, 2 -> "POLYGON(" + ring(3 + random.nextInt(3), point) + ")";
            default ->
                IntStream.rangeClosed(0, random.nextInt(2))
                        .mapToObj(_ -> ring(3, point))
                        .collect(Collectors.joining(",", "polygon ((0 0, 5 0, 5 5, 0 5, 0 0),", ")"));
        };
        int at = random.nextInt(text.length());
        return random.nextInt(4) > 0
                ? text
                : text.substring(0, at) + "(),e-. 9#".charAt(random.nextInt(9)) + text.substring(at + 1);
    }

    @Test
    void any_text_is_refused_or_relates_consistently_to_its_bounding_box_and_to_other_shapes() {
        Random random = new Random(Seed.of(ShapeTest.class));
        List<Shape> shapes = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            try {
                shapes.add(flat(randomText(random)));
            } catch (SearchException refusal) {
                assertThat(refusal).hasMessageStartingWith("Invalid geometry: ");
            }
        }
        assertThat(shapes).hasSizeBetween(4_000, 16_000);
        for (int i = 1; i < shapes.size(); i++) {
            Shape a = shapes.get(i - 1);
            Shape b = shapes.get(i);
            assertThat(holds(a, Shape.Relation.WITHIN, a)).isTrue();
            assertThat(holds(a, Shape.Relation.WITHIN, b)).isEqualTo(holds(b, Shape.Relation.CONTAINS, a));
            assertThat(holds(a, Shape.Relation.DISJOINT, b)).isNotEqualTo(holds(b, Shape.Relation.INTERSECTS, a));
            for (Shape.Relation relation : Shape.Relation.values()) {
                if (!b.needsTest(relation, new Term(0, a.term()).key(0))) {
                    assertThat(holds(a, relation, b)).isEqualTo(relation == Shape.Relation.DISJOINT);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LINESTRING(0 0, 1 1)                             | use POINT or POLYGON
            POINT(NaN 1)                                     | use POINT or POLYGON
            POINT(1 1, 2 2)                                  | a point is two numbers
            POLYGON((0 0, 1 0, 1 1, 0 1))                    | ends with its first
            POLYGON((0 0, 1 1, 1 0, 0 1, 0 0))               | Self-intersection
            POINT(10 91)                                     | out of range
            POINT(1e999 0)                                   | out of range
            POLYGON((170 0, -170 0, -170 10, 170 10, 170 0)) | cut the polygon at longitude 180
            """)
    void an_invalid_shape_is_refused_with_the_reason(String text, String reason) {
        assertThatThrownBy(() -> Shape.validated(text, Coordinates.SPHERICAL, true, new Shape.Limit()))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining(reason);
    }

    private static Shape spherical(String text) {
        return Shape.validated(text, Coordinates.SPHERICAL, true, new Shape.Limit());
    }

    private static double[] unit(double[] place) {
        double x = Math.toRadians(place[0]);
        double y = Math.toRadians(place[1]);
        return new double[] {Math.cos(y) * Math.cos(x), Math.cos(y) * Math.sin(x), Math.sin(y)};
    }

    /** Returns the sine of the angle by which a place is to the left of the great circle through two others. */
    private static double side(double[] from, double[] to, double[] place) {
        double[] a = unit(from);
        double[] b = unit(to);
        double[] p = unit(place);
        double[] normal = {a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]};
        double length = Math.hypot(normal[0], Math.hypot(normal[1], normal[2]));
        return (normal[0] * p[0] + normal[1] * p[1] + normal[2] * p[2]) / length;
    }

    @Test
    void a_spherical_triangle_contains_the_points_between_its_great_circles() {
        Random random = new Random(Seed.of(ShapeTest.class));
        double twoMeters = 2 / 6_371_000.0;
        int inside = 0;
        for (int i = 0; i < 100; i++) {
            double size = Math.pow(10, random.nextDouble(-2, 1.9));
            double latitude = random.nextDouble(size - 89, 89 - size);
            Supplier<double[]> place =
                    () -> new double[] {random.nextDouble(-size, size), latitude + random.nextDouble(-size, size)};
            List<double[]> corners = Stream.generate(place).limit(3).toList();
            if (Math.abs(side(corners.get(0), corners.get(1), corners.get(2))) < size / 1_000) {
                continue;
            }
            Shape triangle = spherical("POLYGON(" + ring(3, n -> corners.get(n)[0] + " " + corners.get(n)[1]) + ")");
            Shape.Comparison comparison = triangle.new Comparison(new Shape.Limit());
            for (double[] point : Stream.generate(place).limit(200).toList()) {
                DoubleSummaryStatistics sides = IntStream.range(0, 3)
                        .mapToDouble(n -> side(corners.get(n), corners.get((n + 1) % 3), point)
                                * Math.signum(side(corners.get(0), corners.get(1), corners.get(2))))
                        .summaryStatistics();
                if (Math.abs(sides.getMin()) > twoMeters) {
                    inside += sides.getMin() > 0 ? 1 : 0;
                    assertThat(comparison.holds(
                                    Shape.Relation.WITHIN, spherical("POINT(" + point[0] + " " + point[1] + ")")))
                            .isEqualTo(sides.getMin() > 0);
                }
            }
        }
        assertThat(inside).isGreaterThan(500);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POLYGON((-180 -90, 180 -90, 180 90, -180 90, -180 -90)) | POINT(179 -89)  | true
            POLYGON((0 0, 10 0, 5 90, 0 0))                         | POINT(9.9 80)   | true
            POLYGON((-90 60, 0 0, 90 60, -90 60))                   | POINT(0 89)     | true
            POLYGON((-40 -40, 40 40, 40 -40, -40 -40))              | POINT(20 22)    | true
            POLYGON((-40 -40, 40 40, 40 -40, -40 -40))              | POINT(-20 -22)  | false
            """)
    void edges_reach_the_poles_and_cross_the_equator(String polygon, String point, boolean isWithin) {
        assertThat(holds(spherical(point), Shape.Relation.WITHIN, spherical(polygon)))
                .isEqualTo(isWithin);
    }

    private static String star(int points, double innerRadius) {
        return "POLYGON("
                + ring(points, i -> {
                    double radius = i % 2 == 0 ? 1 : innerRadius;
                    return radius * Math.cos(2 * Math.PI * i / points) + " "
                            + radius * Math.sin(2 * Math.PI * i / points);
                })
                + ")";
    }

    @Test
    void a_detailed_border_is_accepted_but_quadratic_work_is_refused() {
        Shape border = flat(star(99_999, 0.9999));
        assertThat(holds(flat(star(50_000, 0.999)), Shape.Relation.INTERSECTS, border))
                .isTrue();
        assertThatThrownBy(() -> flat(star(100_000, 1))).hasMessageContaining("100000 points");
        assertThatThrownBy(() -> flat(star(90_000, 0.001))).hasMessageContaining("comparisons of edges");
    }
}
