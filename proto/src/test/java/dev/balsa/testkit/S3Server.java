package dev.balsa.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/** A local S3 server (moto) with the bucket {@code backups}. It verifies signatures and lists two keys per page. */
public final class S3Server implements AutoCloseable {
    private final Process process;
    private final Map<String, String> environment;

    public S3Server() throws IOException {
        String python = Prerequisites.pinned("moto-5.1", "python");
        try (InputStream script = Objects.requireNonNull(S3Server.class.getResourceAsStream("s3server.py"))) {
            ProcessBuilder builder =
                    new ProcessBuilder(python, "-c", new String(script.readAllBytes(), StandardCharsets.UTF_8));
            builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
            process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        }
        String line = process.inputReader(StandardCharsets.US_ASCII).readLine();
        String[] words = Objects.requireNonNull(line, "moto did not start").split(" ", -1);
        environment = Map.of(
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + words[0],
                "AWS_ACCESS_KEY_ID",
                words[1],
                "AWS_SECRET_ACCESS_KEY",
                words[2],
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Returns the variables that point a client at this server. */
    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
