package dev.balsa.node.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Uploads an object, in one request if it is small and as a multipart upload otherwise. The object exists only after
 * {@link #finish}; closing the stream earlier aborts the upload. Used by one thread.
 */
final class S3Upload extends OutputStream {
    static final int PART_BYTES = 16 << 20;
    /** Some providers require parts of equal size, and S3 allows 10,000 parts: only the last thousand grow. */
    private static final int EQUAL_PARTS = 9_000;

    private static final int DOUBLES_EVERY = 200;
    private static final int FIRST_BYTES = 64 << 10;
    private static final int COMPLETE_ATTEMPTS = 3;

    private final S3Bucket bucket;
    private final String key;
    private final List<CompletedPart> parts = new ArrayList<>();
    private int partBytes;
    private byte[] buffer = new byte[FIRST_BYTES];
    private int filled;
    private long sent;
    private String upload = "";
    private boolean finished;

    S3Upload(S3Bucket bucket, String key, int partBytes) {
        this.bucket = bucket;
        this.key = key;
        this.partBytes = partBytes;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (filled == partBytes) {
                sendPart();
            }
            int count = Math.min(length - done, partBytes - filled);
            if (filled + count > buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.min(partBytes, Math.max(filled + count, buffer.length * 2)));
            }
            System.arraycopy(from, offset + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(buffer, 0, filled), filled, "application/octet-stream");
    }

    private void sendPart() throws IOException {
        if (upload.isEmpty()) {
            upload = bucket.call(
                            key,
                            s3 -> s3.createMultipartUpload(
                                    start -> start.bucket(bucket.name()).key(key)))
                    .uploadId();
        }
        int number = parts.size() + 1;
        String tag = bucket.call(
                        key,
                        s3 -> s3.uploadPart(
                                part -> part.bucket(bucket.name())
                                        .key(key)
                                        .uploadId(upload)
                                        .partNumber(number),
                                body()))
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        sent += filled;
        filled = 0;
        if (number >= EQUAL_PARTS && number % DOUBLES_EVERY == 0) {
            partBytes *= 2;
        }
    }

    /** Completes the upload. The object exists when this method returns. */
    void finish() throws IOException {
        if (upload.isEmpty()) {
            var _ = bucket.call(
                    key,
                    s3 -> s3.putObject(object -> object.bucket(bucket.name()).key(key), body()));
        } else {
            sendPart();
            complete();
        }
        finished = true;
    }

    /** S3 sends status 200 before it knows the outcome, so only a result with an ETag, or the object, is a success. */
    private void complete() throws IOException {
        IOException failure = new IOException("the response has no result");
        for (int attempt = 0; attempt < COMPLETE_ATTEMPTS; attempt++) {
            try {
                if (bucket.call(
                                        key,
                                        s3 -> s3.completeMultipartUpload(end -> end.bucket(bucket.name())
                                                .key(key)
                                                .uploadId(upload)
                                                .multipartUpload(all -> all.parts(parts))))
                                .eTag()
                        != null) {
                    return;
                }
            } catch (IOException e) {
                failure = e;
            }
            if (isThere()) {
                return;
            }
        }
        throw new IOException("the multipart upload of " + key + " did not complete: " + failure.getMessage(), failure);
    }

    private boolean isThere() throws IOException {
        return bucket
                .call(
                        key,
                        s3 -> s3.listObjectsV2(
                                list -> list.bucket(bucket.name()).prefix(key)))
                .contents()
                .stream()
                .anyMatch(object -> object.key().equals(key) && object.size() == sent);
    }

    static void abort(S3Bucket bucket, String key, String upload) throws IOException {
        try {
            var _ = bucket.call(
                    key,
                    s3 -> s3.abortMultipartUpload(
                            end -> end.bucket(bucket.name()).key(key).uploadId(upload)));
        } catch (NoSuchFileException e) {
            // The upload is already gone.
        }
    }

    @Override
    public void close() throws IOException {
        if (!finished && !upload.isEmpty()) {
            abort(bucket, key, upload);
        }
        finished = true;
    }
}
