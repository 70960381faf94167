import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The part of the Kubernetes API that Helm uses for a chart's lookups: discovery of kinds and retrieval of one object.
 * Listens on loopback, for this process only.
 */
final class Cluster {
    private static final Map<String, String> KINDS = Map.of(
            "/api/v1", resources("v1", "secrets", "Secret"),
            "/apis/apps/v1", resources("apps/v1", "statefulsets", "StatefulSet"));

    private final Map<String, String> objects = new HashMap<>();

    /** @param config the file from which Helm reads the address: the KUBECONFIG of this process */
    Cluster(Path config) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        Files.writeString(config, """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                users: [{name: test, user: {}}]
                current-context: test
                """.formatted(server.getAddress().getPort()));
    }

    /** Installs an object, if its kind is one that charts look up. */
    synchronized void install(JsonObject object, String namespace) {
        String name = object.getAsJsonObject("metadata").get("name").getAsString();
        switch (object.get("kind").getAsString()) {
            case "Secret" -> objects.put("/api/v1/namespaces/" + namespace + "/secrets/" + name, new Gson().toJson(object));
            case "StatefulSet" -> objects.put("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name, new Gson().toJson(object));
            default -> { }
        }
    }

    synchronized void clear() {
        objects.clear();
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String text = KINDS.getOrDefault(path, objects.get(path));
        int status = text == null ? 404 : 200;
        byte[] body = (text == null ? """
                {"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404}""" : text).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String resources(String version, String name, String kind) {
        return """
                {"kind":"APIResourceList","apiVersion":"v1","groupVersion":"%s",
                "resources":[{"name":"%s","singularName":"","namespaced":true,"kind":"%s","verbs":["get"]}]}""".formatted(version, name, kind);
    }
}
