package dev.balsa.node.backup.store;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A bucket and its client. Translates the SDK's exceptions, which it throws after its own retries. Thread-safe. */
record S3Bucket(S3Client client, String name) {
    private static final int NOT_FOUND = 404;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    /**
     * @param key the object that the request is about, for messages
     * @throws NoSuchFileException if the object or the upload does not exist
     * @throws UserError if a retry cannot help
     */
    <T> T call(String key, Function<S3Client, T> request) throws IOException {
        try {
            return request.apply(client);
        } catch (S3Exception e) {
            throw refusal(key, e);
        } catch (SdkException | UncheckedIOException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) {
                throw new UserError("no AWS credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                        + " or AWS_PROFILE, or give the machine or pod an IAM role");
            }
            throw new IOException("S3 request for the bucket '" + name + "' failed: " + e.getMessage(), e);
        }
    }

    private IOException refusal(String key, S3Exception e) {
        String code = e.awsErrorDetails() == null
                ? ""
                : Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "");
        String what = code.isEmpty()
                ? "status " + e.statusCode()
                : code + ", " + e.awsErrorDetails().errorMessage();
        if (e.statusCode() >= SERVER_ERROR || e.statusCode() == TOO_MANY_REQUESTS || code.equals("RequestTimeout")) {
            return new IOException("S3 request for the bucket '" + name + "' failed after retries: " + what, e);
        }
        if (e.statusCode() == NOT_FOUND && !code.equals("NoSuchBucket")) {
            return new NoSuchFileException(key);
        }
        throw new UserError(
                switch (code) {
                    case "NoSuchBucket" -> "there is no bucket '" + name + "'";
                    case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                        "S3 rejects the credentials (AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, profile or role): "
                                + what;
                    case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                        "the bucket '" + name + "' is not in the region "
                                + client.serviceClientConfiguration().region() + ": set AWS_REGION";
                    default -> "S3 refuses a request for the bucket '" + name + "': " + what;
                });
    }
}
