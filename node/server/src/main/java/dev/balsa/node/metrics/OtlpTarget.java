package dev.balsa.node.metrics;

import dev.balsa.proxy.config.Kind;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The collector's address and credentials, from the directives or from the environment variables of the OpenTelemetry
 * exporter specification. Immutable.
 *
 * @param url the complete URL for traces
 */
public record OtlpTarget(URI url, Map<String, String> headers) {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpTarget.class);
    private static final String PREFIX = "OTEL_EXPORTER_OTLP_";
    private static final String PATH = "/v1/traces";

    /**
     * Returns null if tracing is disabled. An unusable variable disables it with a warning and does not prevent the
     * start, because a platform may set these variables for all of its processes.
     *
     * @param endpoint the directive trace-endpoint
     * @param headers the directive trace-headers
     */
    public static @Nullable OtlpTarget of(String endpoint, String headers, Map<String, String> environment) {
        String url = endpoint.isEmpty() ? url(environment) : withPath(endpoint);
        if (url.isEmpty()) {
            return null;
        }
        URI parsed = parse(url);
        Map<String, String> decoded = Kind.Headers.parse(headers.isEmpty() ? option(environment, "HEADERS") : headers);
        if (parsed == null) {
            LOG.warn(
                    "tracing is disabled: trace-endpoint or {}ENDPOINT must be a URL such as http://127.0.0.1:4318",
                    PREFIX);
        } else if (decoded == null) {
            LOG.warn("tracing is disabled: {}HEADERS must be {}", PREFIX, new Kind.Headers().allowed());
        } else if (endpoint.isEmpty() && option(environment, "PROTOCOL").equalsIgnoreCase("grpc")) {
            LOG.warn(
                    "tracing is disabled: {}PROTOCOL is grpc, but Balsa exports over HTTP. Set trace-endpoint to the"
                            + " collector's HTTP port, usually 4318",
                    PREFIX);
        } else {
            return new OtlpTarget(parsed, decoded);
        }
        return null;
    }

    private static String url(Map<String, String> environment) {
        if (environment.getOrDefault("OTEL_SDK_DISABLED", "").equalsIgnoreCase("true")
                || environment.getOrDefault("OTEL_TRACES_EXPORTER", "").equalsIgnoreCase("none")) {
            return "";
        }
        String exact = environment.getOrDefault(PREFIX + "TRACES_ENDPOINT", "");
        String base = environment.getOrDefault(PREFIX + "ENDPOINT", "");
        return !exact.isEmpty() || base.isEmpty() ? exact : base.replaceFirst("/$", "") + PATH;
    }

    /** The directive also accepts the complete URL. */
    private static String withPath(String endpoint) {
        String base = endpoint.replaceFirst("/$", "");
        return base.endsWith(PATH) ? endpoint : base + PATH;
    }

    /** Returns the variable for traces or, if it is empty, the general one. */
    private static String option(Map<String, String> environment, String name) {
        String specific = environment.getOrDefault(PREFIX + "TRACES_" + name, "");
        return specific.isEmpty() ? environment.getOrDefault(PREFIX + name, "") : specific;
    }

    private static @Nullable URI parse(String url) {
        try {
            URI parsed = new URI(url);
            return url.matches("https?://[^/].*") ? parsed : null;
        } catch (URISyntaxException _) {
            return null;
        }
    }

    /** Omits the headers and the query, which may hold credentials. */
    @Override
    public String toString() {
        return url.toString().replaceFirst("\\?.*", "").replaceFirst("//[^/]*@", "//");
    }
}
