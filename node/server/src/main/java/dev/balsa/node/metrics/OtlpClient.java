package dev.balsa.node.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Posts to a collector as OTLP/HTTP specifies: a connection failure and the statuses 429, 502, 503 and 504 are retried
 * with exponential backoff and jitter, or after the time in Retry-After. Immutable.
 */
record OtlpClient(OtlpTarget target, Pause pause) {
    private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);
    private static final int ATTEMPTS = 6;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long BACKOFF_MILLIS = 1_000;
    private static final long PAUSE_MAX_MILLIS = 300_000;
    private static final int RESPONSE_MAX_BYTES = 4_096;
    private static final Pattern REJECTED = Pattern.compile("\"rejectedSpans\"\\s*:\\s*\"?([1-9]\\d*)");

    /** Waits between attempts. */
    interface Pause {
        void millis(long millis) throws InterruptedException;
    }

    /**
     * @param problem empty after a success
     * @param afterMillis the delay that the collector has requested, or 0
     */
    private record Outcome(String problem, boolean retryable, long afterMillis) {}

    /** Blocks until the collector has accepted the body or the attempts are used up. Returns the problem, or "". */
    String post(byte[] body) throws InterruptedException {
        Outcome outcome = attempt(body);
        for (int retry = 0; outcome.retryable && retry < ATTEMPTS - 1; retry++) {
            long backoff = BACKOFF_MILLIS << retry;
            pause.millis(
                    outcome.afterMillis > 0
                            ? Math.min(outcome.afterMillis, PAUSE_MAX_MILLIS)
                            : ThreadLocalRandom.current().nextLong(backoff / 2, backoff));
            outcome = attempt(body);
        }
        return outcome.problem;
    }

    private Outcome attempt(byte[] body) {
        HttpURLConnection connection = null;
        try {
            connection = (HttpURLConnection) target.url().toURL().openConnection();
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setDoOutput(true);
            connection.setRequestProperty("User-Agent", "Balsa-OTLP-Exporter-Java/" + Versions.BALSA);
            target.headers().forEach(connection::setRequestProperty);
            connection.setRequestProperty("Content-Type", "application/json");
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
            return outcome(connection);
        } catch (IOException e) {
            return new Outcome(e.toString(), true, 0);
        } finally {
            if (connection != null) {
                connection.disconnect();
            }
        }
    }

    private static Outcome outcome(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status / 100 != 2) {
            String remedy = status == 401 || status == 403 ? "; check trace-headers" : "";
            return new Outcome(
                    "HTTP status " + status + remedy,
                    RETRYABLE.contains(status),
                    millisUntil(connection.getHeaderField("Retry-After")));
        }
        try (InputStream in = connection.getInputStream()) {
            // A partial success must not be retried.
            Matcher rejected = REJECTED.matcher(new String(in.readNBytes(RESPONSE_MAX_BYTES), StandardCharsets.UTF_8));
            return new Outcome(
                    rejected.find() ? "the collector rejected " + rejected.group(1) + " spans" : "", false, 0);
        }
    }

    /** @param retryAfter seconds or an HTTP date */
    private static long millisUntil(@Nullable String retryAfter) {
        if (retryAfter == null) {
            return 0;
        }
        try {
            return retryAfter.matches("\\d{1,9}")
                    ? 1_000 * Long.parseLong(retryAfter)
                    : ZonedDateTime.parse(retryAfter, DateTimeFormatter.RFC_1123_DATE_TIME)
                                    .toInstant()
                                    .toEpochMilli()
                            - System.currentTimeMillis();
        } catch (DateTimeParseException _) {
            return 0;
        }
    }
}
