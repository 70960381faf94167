import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.marcnuri.helm.Helm;
import io.kubernetes.client.openapi.JSON;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/**
 * Renders the chart with the real Helm, once for each values file. Files in {@code good} must pass lint and Kubernetes'
 * own models, which reject unknown fields, and must render identically when installed again. Files in {@code bad} must
 * be rejected with the message in their first line; if their second line requests it, they are applied over an
 * installation with the default values.
 *
 * <p>{@code ChartCheck CHART CASES} checks all cases. {@code ChartCheck CHART VALUES OUT [BEFORE]} renders one into a
 * file, as an upgrade from the values {@code BEFORE} if they are given.
 */
public final class ChartCheck {
    private static final String NAMESPACE = "shop";
    private static final String MODELS = "io.kubernetes.client.openapi.models.";

    /** Third-party APIs, whose schemas Kubernetes does not include. */
    private static final List<String> OTHERS = List.of("cert-manager.io/v1", "monitoring.coreos.com/v1");

    private final Path chart;
    private final Cluster cluster;
    private final List<String> faults = new ArrayList<>();

    private ChartCheck(Path chart, Cluster cluster) {
        this.chart = chart;
        this.cluster = cluster;
    }

    public static void main(String[] args) throws IOException {
        ChartCheck check = new ChartCheck(withPlainHooks(Path.of(args[0])), new Cluster(Path.of(System.getenv("KUBECONFIG"))));
        if (args.length == 4) {
            check.install(Path.of(args[3]));
        }
        if (args.length >= 3) {
            Files.writeString(Path.of(args[2]), check.render(Path.of(args[1])));
            System.exit(0);
        }
        int cases = check.all(Path.of(args[1]));
        check.faults.forEach(System.out::println);
        System.out.println("chart: " + cases + " cases, " + check.faults.size() + " faults");
        System.exit(check.faults.isEmpty() ? 0 : 1);
    }

    /** Returns a copy of the chart with hooks turned into ordinary objects, because this Helm does not render hooks. */
    private static Path withPlainHooks(Path chart) throws IOException {
        Path copy = Files.createTempDirectory("balsa-chart");
        copy.toFile().deleteOnExit();
        try (Stream<Path> files = Files.walk(chart)) {
            for (Path file : files.toList()) {
                Path to = copy.resolve(chart.getParent().relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectory(to);
                } else {
                    Files.writeString(to, Files.readString(file).replace("helm.sh/hook:", "balsa.dev/hook:"));
                }
                to.toFile().deleteOnExit();
            }
        }
        return copy.resolve(chart.getFileName());
    }

    private int all(Path cases) throws IOException {
        var lint = new Helm(chart).lint().strict().call();
        if (lint.isFailed()) {
            faults.add("lint: " + lint.getMessages());
        }
        List<Path> good = files(cases.resolve("good"));
        List<Path> bad = files(cases.resolve("bad"));
        for (Path values : good) {
            try {
                accept(values);
            } catch (RuntimeException e) {
                faults.add(values.getFileName() + ": " + e.getMessage());
            }
        }
        for (Path values : bad) {
            refuse(values, cases.resolve("good/defaults.yaml"));
        }
        grow(cases.resolve("good/defaults.yaml"), cases.resolve("larger-volumes.yaml"));
        shrink(cases.resolve("five-nodes.yaml"), cases.resolve("good/defaults.yaml"));
        return good.size() + bad.size() + 2;
    }

    private void accept(Path values) {
        cluster.clear();
        String first = render(values);
        for (JsonObject object : objects(first)) {
            check(values, object);
            cluster.install(object, NAMESPACE);
        }
        if (!render(values).equals(first)) {
            faults.add(values.getFileName() + ": an upgrade with the same values changes something, such as a password");
        }
    }

    private void refuse(Path values, Path installed) throws IOException {
        List<String> lines = Files.readAllLines(values);
        String wanted = lines.getFirst().substring(2);
        cluster.clear();
        if (lines.get(1).equals("# upgrade")) {
            install(installed);
        }
        try {
            render(values);
            faults.add(values.getFileName() + ": was not refused");
        } catch (RuntimeException e) {
            if (!String.valueOf(e.getMessage()).contains(wanted)) {
                faults.add(values.getFileName() + ": wanted '" + wanted + "', and was told: " + e.getMessage());
            }
        }
    }

    /** The volume size in a StatefulSet is immutable, so a larger size must change the claims and nothing else. */
    private void grow(Path installed, Path larger) {
        List<JsonObject> before = install(installed);
        List<JsonObject> changed = objects(render(larger));
        changed.removeAll(before);
        List<String> kinds = changed.stream().map(object -> object.get("kind").getAsString()).toList();
        if (!kinds.equals(List.of("PersistentVolumeClaim", "PersistentVolumeClaim", "PersistentVolumeClaim"))) {
            faults.add(larger.getFileName() + ": changes " + kinds);
        }
    }

    /** Shrinking from five nodes to three first removes the last two, highest ordinal first. */
    private void shrink(Path five, Path three) {
        install(five);
        String text = render(three);
        objects(text).forEach(object -> check(three, object));
        if (!text.contains("for number in 4 3; do")) {
            faults.add(three.getFileName() + ": nobody removes the nodes that " + five.getFileName() + " has more");
        }
    }

    private List<JsonObject> install(Path values) {
        cluster.clear();
        List<JsonObject> objects = objects(render(values));
        objects.forEach(object -> cluster.install(object, NAMESPACE));
        return objects;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private String render(Path values) {
        return new Helm(chart).template().withName("balsa").withNamespace(NAMESPACE).withKubeVersion("1.32.0").withValuesFile(values).call();
    }

    private static List<JsonObject> objects(String text) {
        List<JsonObject> objects = new ArrayList<>();
        for (Object part : new Yaml().loadAll(text)) {
            if (part != null) {
                objects.add(new Gson().toJsonTree(part).getAsJsonObject());
            }
        }
        return objects;
    }

    private void check(Path values, JsonObject object) {
        String version = object.get("apiVersion").getAsString();
        String kind = object.get("kind").getAsString();
        if (OTHERS.contains(version)) {
            return;
        }
        String model = MODELS + version.replaceFirst(".*/", "").replaceFirst("^v", "V") + kind;
        try {
            Class<?> type = Class.forName(model);
            type.getMethod("validateJsonElement", JsonElement.class).invoke(null, object);
            JSON.getGson().fromJson(object, type);
        } catch (InvocationTargetException e) {
            faults.add(values.getFileName() + ": " + kind + ": " + e.getCause().getMessage());
        } catch (ReflectiveOperationException | RuntimeException e) {
            faults.add(values.getFileName() + ": " + kind + ": " + e);
        }
    }
}
