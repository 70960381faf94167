package dev.balsa.node.backup.store;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the AWS SDK from the variables that AWS tools have in common. Stateless. */
final class S3Clients {
    /** A connection that delivers no byte for this long is closed, and the request is retried. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** Bounds a request whose upload stalls, which a read timeout does not notice. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    private static final int ATTEMPTS = 8;

    private S3Clients() {}

    static S3Client of(Map<String, String> environment, Duration idleTimeout) {
        var http = UrlConnectionHttpClient.builder().socketTimeout(idleTimeout).connectionTimeout(idleTimeout);
        String bundle = first(environment, "AWS_CA_BUNDLE");
        if (!bundle.isEmpty()) {
            TrustManager[] trusted = trustManagers(bundle);
            http.tlsTrustManagersProvider(() -> trusted);
        }
        S3ClientBuilder client = S3Client.builder()
                .httpClientBuilder(http)
                .credentialsProvider(credentials(environment))
                .region(region(environment))
                // Many S3-compatible servers do not know aws-chunked bodies. Checksums then go into a header.
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(requests -> requests.apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                        .retryStrategy(retries -> retries.maxAttempts(ATTEMPTS)));
        String endpoint = first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        return (endpoint.isEmpty()
                        ? client.crossRegionAccessEnabled(true)
                        : client.endpointOverride(endpoint(endpoint)).forcePathStyle(true))
                .build();
    }

    /** Returns the first of the variables that is set and not empty, or the empty string. */
    private static String first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static AwsCredentialsProvider credentials(Map<String, String> environment) {
        String id = first(environment, "AWS_ACCESS_KEY_ID");
        String secret = first(environment, "AWS_SECRET_ACCESS_KEY");
        if (id.isEmpty() != secret.isEmpty()) {
            throw new UserError("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
        }
        if (id.isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        String token = first(environment, "AWS_SESSION_TOKEN");
        return StaticCredentialsProvider.create(
                token.isEmpty()
                        ? AwsBasicCredentials.create(id, secret)
                        : AwsSessionCredentials.create(id, secret, token));
    }

    /** The instance metadata service is not asked: AWS redirects a request to the bucket's region anyway. */
    private static Region region(Map<String, String> environment) {
        String name = first(environment, "AWS_REGION", "AWS_DEFAULT_REGION");
        try {
            return name.isEmpty() ? new AwsProfileRegionProvider().getRegion() : Region.of(name);
        } catch (SdkClientException noProfile) {
            return Region.US_EAST_1;
        }
    }

    private static URI endpoint(String address) {
        try {
            URI uri = URI.create(address);
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw new UserError("AWS_ENDPOINT_URL is not a valid URL: use https://host:port, without '_' in the host name");
    }

    private static TrustManager[] trustManagers(String bundle) {
        try (InputStream in = Files.newInputStream(Path.of(bundle))) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.setCertificateEntry("ca" + authorities.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new UserError("AWS_CA_BUNDLE must name a file of PEM certificates: " + e);
        }
    }
}
