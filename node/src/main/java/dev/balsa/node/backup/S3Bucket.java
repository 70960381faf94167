package dev.balsa.node.backup;

import dev.balsa.node.cli.error.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Requests to a bucket of S3 or of a storage that speaks as S3. What passes is asked again, a little later each time.
 * Thread-safe.
 */
final class S3Bucket {
    private static final int ATTEMPTS = 8;
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long PAUSE_MILLIS_MAX = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int OK_END = 300;
    private static final int NOT_FOUND = 404;
    /** By AWS' list of errors; the others of 500 and above pass, too. */
    private static final Set<String> PASSING = Set.of("RequestTimeout", "SlowDown", "OperationAborted",
            "TooManyRequests", "RequestTimeTooSkewed", "BadDigest", "IncompleteBody");

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10)).build();
    private final URI endpoint;
    private final String name;
    private final S3Signature signature;
    /** How much the storage's clock is ahead of ours: it refuses what is signed a quarter of an hour off. */
    private volatile Duration ahead = Duration.ZERO;

    /** @param endpoint under which the names of objects begin */
    S3Bucket(URI endpoint, String name, S3Signature signature) {
        this.endpoint = endpoint;
        this.name = name;
        this.signature = signature;
    }

    /** What is wanted of an object, or of the bucket if {@code key} is empty. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Ask(String verb, String key, SortedMap<String, String> query, byte[] body, long from) {}

    /** The whole answer as text. */
    String text(Ask ask) throws IOException {
        try (InputStream answer = send(ask)) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** What the storage calls the bytes that it was sent. */
    String tag(Ask ask) throws IOException {
        HttpResponse<InputStream> answer = answer(ask);
        answer.body().close();
        return answer.headers().firstValue("ETag").orElse("");
    }

    /**
     * The answer, whose reader closes it.
     *
     * @throws NoSuchFileException if there is no such object, or upload
     */
    InputStream send(Ask ask) throws IOException {
        return answer(ask).body();
    }

    private HttpResponse<InputStream> answer(Ask ask) throws IOException {
        IOException last = new IOException("not asked");
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt > 0) {
                pause(attempt);
            }
            try {
                HttpResponse<InputStream> answer = client.send(request(ask), HttpResponse.BodyHandlers.ofInputStream());
                if (answer.statusCode() < OK_END) {
                    return answer;
                }
                last = refused(ask, answer);
            } catch (NoSuchFileException e) {
                throw e;
            } catch (IOException e) {
                last = new IOException(endpoint.getHost() + " does not answer: "
                        + (e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage()), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        throw last;
    }

    private HttpRequest request(Ask ask) {
        String path = endpoint.getRawPath() + "/" + S3Signature.encoded(ask.key, true);
        path = ask.key.isEmpty() && path.length() > 1 ? path.substring(0, path.length() - 1) : path;
        String query = S3Signature.query(ask.query);
        int port = endpoint.getPort();
        boolean usual = port < 0 || port == (endpoint.getScheme().equals("https") ? 443 : 80);
        String host = endpoint.getHost() + (usual ? "" : ":" + port);
        String address = endpoint.getScheme() + "://" + host + path + (query.isEmpty() ? "" : "?" + query);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address))
                .timeout(TIMEOUT)
                .method(ask.verb, ask.body.length == 0 && !ask.verb.equals("PUT")
                        ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofByteArray(ask.body));
        signature.headers(ask.verb, host, path, ask.query, ask.body, Instant.now().plus(ahead))
                .forEach(request::header);
        if (ask.from > 0) {
            request.header("Range", "bytes=" + ask.from + "-");
        }
        return request.build();
    }

    /** Returns what passes, and throws what does not. */
    private IOException refused(Ask ask, HttpResponse<InputStream> answer) throws IOException {
        String body;
        try (InputStream in = answer.body()) {
            body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        String code = first("Code", body);
        if (code.equals("RequestTimeTooSkewed")) {
            followClock(answer);
        }
        String what = code.isEmpty() ? "status " + answer.statusCode() : code + ", " + first("Message", body);
        if (answer.statusCode() >= 500 || answer.statusCode() == 429 || PASSING.contains(code)) {
            return new IOException(endpoint.getHost() + " puts us off: " + what);
        }
        if (answer.statusCode() == NOT_FOUND && !code.equals("NoSuchBucket")) {
            throw new NoSuchFileException(ask.key);
        }
        throw new UserError(switch (code) {
            case "NoSuchBucket" -> "there is no bucket '" + name + "' at " + endpoint.getHost();
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                endpoint.getHost() + " does not take the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: " + what;
            case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                "the bucket '" + name + "' is in another region than " + signature.region() + ": set AWS_REGION";
            default -> endpoint.getHost() + " refuses it for the bucket '" + name + "': " + what;
        });
    }

    private void followClock(HttpResponse<InputStream> answer) {
        answer.headers().firstValue("Date").ifPresent(date -> {
            try {
                Instant there = Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date));
                ahead = Duration.between(Instant.now(), there);
            } catch (DateTimeException e) {
                // Then ours is the best there is.
            }
        });
    }

    /** The text of the first element of a name; empty: there is none. */
    static String first(String element, String xml) {
        Matcher found = Pattern.compile("<" + element + ">([^<]*)</" + element + ">").matcher(xml);
        return found.find() ? plain(found.group(1)) : "";
    }

    static String plain(String text) {
        return text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&#39;", "'")
                .replace("&apos;", "'").replace("&amp;", "&");
    }

    private static void pause(int attempt) throws IOException {
        long most = Math.min(PAUSE_MILLIS_MAX, FIRST_PAUSE_MILLIS << attempt);
        try {
            // Many that were put off at once must not come back at once.
            Thread.sleep(ThreadLocalRandom.current().nextLong(most / 2, most));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
