package dev.balsa.node.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an object, and resumes with a range request if the connection breaks or stalls. Used by one thread. */
final class S3Download extends InputStream {
    private static final int FAILURES_WITHOUT_PROGRESS_MAX = 8;

    private final S3Bucket bucket;
    private final String key;
    private final long length;
    private ResponseInputStream<GetObjectResponse> in;
    private long position;

    S3Download(S3Bucket bucket, String key) throws IOException {
        this.bucket = bucket;
        this.key = key;
        in = request();
        Long announced = in.response().contentLength();
        length = announced == null ? 0 : announced;
    }

    private ResponseInputStream<GetObjectResponse> request() throws IOException {
        return bucket.call(
                key,
                s3 -> s3.getObject(get ->
                        get.bucket(bucket.name()).key(key).range(position == 0 ? null : "bytes=" + position + "-")));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int most) throws IOException {
        for (int failures = 0; ; failures++) {
            try {
                int count = in.read(into, offset, most);
                if (count < 0 && position < length) {
                    throw new EOFException("the connection closed early");
                }
                position += Math.max(0, count);
                return count;
            } catch (IOException | SdkException e) {
                // A failure after the last byte is a checksum mismatch, which a range request would hide.
                if (failures == FAILURES_WITHOUT_PROGRESS_MAX || length > 0 && position >= length) {
                    throw new IOException("download of " + key + " failed at byte " + position + ": " + e, e);
                }
                in.abort();
                in = request();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (position < length) {
            in.abort();
        } else {
            in.close();
        }
    }
}
