package dev.balsa.node.backup;

import java.io.IOException;
import java.io.InputStream;

/** An object on its way out of a bucket; where the connection breaks it goes on. Used by one thread. */
final class S3Download extends InputStream {
    private static final int BREAKS_MAX = 8;

    private final S3Bucket bucket;
    private final String key;
    private InputStream in;
    private long read;
    private int breaks;

    S3Download(S3Bucket bucket, String key) throws IOException {
        this.bucket = bucket;
        this.key = key;
        in = ask();
    }

    private InputStream ask() throws IOException {
        return bucket.send(new S3Bucket.Ask("GET", key, S3Store.query(), S3Store.NOTHING, read));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (true) {
            try {
                int count = in.read(into, offset, length);
                read += Math.max(0, count);
                return count;
            } catch (IOException e) {
                if (++breaks > BREAKS_MAX) {
                    throw e;
                }
                in.close();
                in = ask();
            }
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
