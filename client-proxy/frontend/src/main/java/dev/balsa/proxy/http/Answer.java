package dev.balsa.proxy.http;

import dev.balsa.proxy.metrics.MetricsText;
import java.nio.charset.StandardCharsets;

/**
 * An HTTP response. Immutable: the body must not be modified.
 *
 * @param packed true if the body is gzip-compressed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Answer(int status, String type, byte[] body, boolean packed) {
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    /** Creates a plain-text response of one sentence. */
    static Answer of(int status, String sentence) {
        return new Answer(status, TEXT, (sentence + "\n").getBytes(StandardCharsets.UTF_8), false);
    }

    static Answer of(MetricsText metrics) {
        return new Answer(200, METRICS, metrics.toString().getBytes(StandardCharsets.UTF_8), false);
    }
}
