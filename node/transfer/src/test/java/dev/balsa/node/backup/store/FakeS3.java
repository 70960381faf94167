package dev.balsa.node.backup.store;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executors;

/** A local S3 bucket with fault injection, which returns the errors in S3's documentation. */
final class FakeS3 implements AutoCloseable {
    private static final int PAGE = 2;

    final Map<String, byte[]> objects = new TreeMap<>();
    final Map<String, TreeMap<Integer, byte[]>> uploads = new HashMap<>();
    final List<String> asked = new ArrayList<>();
    /**
     * The faults for the next requests: a status such as {@code 503 SlowDown}, cut, lost, late, blank, half or stall.
     */
    final Queue<String> faults = new ArrayDeque<>();

    private final HttpServer server;

    FakeS3() throws IOException {
        this(HttpServer.create());
    }

    /** @param server an unbound server */
    FakeS3(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    S3Store store(int partBytes, Duration idleTimeout) {
        Map<String, String> environment = Map.of(
                "AWS_ACCESS_KEY_ID",
                "id",
                "AWS_SECRET_ACCESS_KEY",
                "dummy",
                "AWS_REGION",
                "",
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + server.getAddress().getPort());
        return new S3Store(
                new S3Bucket(S3Clients.of(environment, idleTimeout), "bucket"), "at/", "s3://bucket/at", partBytes);
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
        Map<String, String> query = new HashMap<>();
        String text = exchange.getRequestURI().getQuery();
        for (String pair : text == null ? new String[0] : text.split("&")) {
            query.put(pair.split("=", 2)[0], pair.substring(pair.indexOf('=') + 1));
        }
        asked.add(exchange.getRequestMethod() + " " + key);
        String fault = faults.isEmpty() ? "" : faults.remove();
        if (fault.equals("cut")) {
            exchange.close();
        } else if (fault.matches("[0-9]{3} .*")) {
            answer(
                    exchange,
                    Integer.parseInt(fault.substring(0, 3)),
                    "<Error><Code>" + fault.substring(4) + "</Code><Message>said so</Message></Error>");
        } else {
            String done = run(exchange, key, query, body, fault);
            if (fault.equals("lost")) {
                exchange.close();
            } else if (!done.isEmpty()) {
                answer(exchange, done.startsWith("<Error>") && !fault.equals("late") ? 404 : 200, done);
            }
        }
    }

    private String run(HttpExchange exchange, String key, Map<String, String> query, byte[] body, String fault)
            throws IOException {
        String upload = query.getOrDefault("uploadId", "");
        switch (exchange.getRequestMethod()) {
            case "PUT" -> {
                if (upload.isEmpty()) {
                    objects.put(key, body);
                } else {
                    uploads.computeIfAbsent(upload, _ -> new TreeMap<>())
                            .put(Integer.parseInt(query.getOrDefault("partNumber", "")), body);
                }
                exchange.getResponseHeaders().add("ETag", "\"" + Arrays.hashCode(body) + "\"");
                return " ";
            }
            case "POST" -> {
                if (upload.isEmpty()) {
                    uploads.put("u" + asked.size(), new TreeMap<>());
                    return "<Result><UploadId>u" + asked.size() + "</UploadId></Result>";
                }
                if (fault.equals("blank")) {
                    return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n   ";
                }
                if (fault.equals("late")) {
                    return "<Error><Code>InternalError</Code></Error>";
                }
                TreeMap<Integer, byte[]> parts = uploads.remove(upload);
                if (parts == null) {
                    return "<Error><Code>NoSuchUpload</Code></Error>";
                }
                ByteArrayOutputStream whole = new ByteArrayOutputStream();
                parts.values().forEach(whole::writeBytes);
                objects.put(key, whole.toByteArray());
                return "<CompleteMultipartUploadResult><ETag>x</ETag></CompleteMultipartUploadResult>";
            }
            case "DELETE" -> {
                objects.remove(upload.isEmpty() ? key : "");
                uploads.remove(upload);
                return " ";
            }
            default -> {
                return key.isEmpty() ? list(query) : get(exchange, key, fault);
            }
        }
    }

    private String list(Map<String, String> query) {
        if (query.containsKey("uploads")) {
            return "<ListMultipartUploadsResult/>";
        }
        String prefix = query.getOrDefault("prefix", "");
        TreeMap<String, Store.Item> children = new TreeMap<>();
        objects.forEach((key, bytes) -> {
            int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
            String name = slash < 0 ? key : key.substring(0, slash + 1);
            if (key.startsWith(prefix) && name.compareTo(query.getOrDefault("continuation-token", "")) > 0) {
                children.put(name, new Store.Item(name, bytes.length));
            }
        });
        List<Store.Item> page = children.values().stream().limit(PAGE).toList();
        boolean more = children.size() > PAGE;
        StringBuilder text = new StringBuilder("<ListBucketResult><IsTruncated>" + more + "</IsTruncated>");
        page.forEach(item -> text.append(
                item.isDirectory()
                        ? "<CommonPrefixes><Prefix>" + item.name() + "</Prefix></CommonPrefixes>"
                        : "<Contents><Key>" + item.name() + "</Key><Size>" + item.bytes() + "</Size></Contents>"));
        String next = more ? "<NextContinuationToken>" + page.getLast().name() + "</NextContinuationToken>" : "";
        return text.append(next).append("</ListBucketResult>").toString();
    }

    private String get(HttpExchange exchange, String key, String fault) throws IOException {
        byte[] object = objects.get(key);
        if (object == null) {
            return "<Error><Code>NoSuchKey</Code></Error>";
        }
        String range = exchange.getRequestHeaders().getFirst("Range");
        int from = range == null ? 0 : Integer.parseInt(range.replaceAll("[^0-9]", ""));
        exchange.sendResponseHeaders(range == null ? 200 : 206, object.length - from);
        exchange.getResponseBody()
                .write(object, from, fault.matches("half|stall") ? object.length / 2 : object.length - from);
        exchange.getResponseBody().flush();
        if (!fault.equals("stall")) {
            exchange.close();
        }
        return "";
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
