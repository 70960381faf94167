package dev.balsa.node.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An object on its way into a bucket: in one request if it is small, else in parts. It is there from {@link #finish}
 * on, and never if it is closed before. Used by one thread.
 */
final class S3Upload extends OutputStream {
    /** 10,000 parts is the most that S3 takes; they grow on the way. */
    static final int PART_BYTES = 16 << 20;
    private static final int GROWS_EACH = 1_000;
    private static final int FIRST_BYTES = 64 << 10;
    private static final Pattern OBJECT = Pattern.compile("<Key>([^<]*)</Key>");

    private final S3Bucket bucket;
    private final String key;
    private final List<String> parts = new ArrayList<>();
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

    private S3Bucket.Ask ask(String verb, byte[] body, String... query) {
        return new S3Bucket.Ask(verb, key, S3Store.query(query), body, 0);
    }

    private void sendPart() throws IOException {
        if (upload.isEmpty()) {
            upload = S3Bucket.first("UploadId", bucket.text(ask("POST", S3Store.NOTHING, "uploads", "")));
        }
        byte[] body = Arrays.copyOf(buffer, filled);
        String number = Integer.toString(parts.size() + 1);
        parts.add(bucket.tag(ask("PUT", body, "partNumber", number, "uploadId", upload)));
        sent += filled;
        filled = 0;
        if (parts.size() % GROWS_EACH == 0) {
            partBytes *= 2;
        }
    }

    /** The object is there when this returns. */
    void finish() throws IOException {
        if (upload.isEmpty()) {
            bucket.text(ask("PUT", Arrays.copyOf(buffer, filled)));
        } else {
            sendPart();
            StringBuilder list = new StringBuilder("<CompleteMultipartUpload>");
            for (int i = 0; i < parts.size(); i++) {
                list.append("<Part><PartNumber>").append(i + 1).append("</PartNumber><ETag>")
                        .append(parts.get(i).replace("&", "&amp;").replace("\"", "&quot;")).append("</ETag></Part>");
            }
            complete(list.append("</CompleteMultipartUpload>").toString().getBytes(StandardCharsets.UTF_8));
        }
        finished = true;
    }

    /** Here S3 may say 200 first, and then that it failed; and an answer may be lost though all was done. */
    private void complete(byte[] list) throws IOException {
        String answer;
        try {
            answer = bucket.text(ask("POST", list, "uploadId", upload));
        } catch (NoSuchFileException e) {
            if (isThere()) {
                return;
            }
            throw new IOException("the upload of " + key + " was ended by somebody else", e);
        }
        if (answer.contains("<Error>")) {
            answer = bucket.text(ask("POST", list, "uploadId", upload));
        }
        if (answer.contains("<Error>")) {
            throw new IOException(key + " could not be put together: " + S3Bucket.first("Code", answer));
        }
    }

    private boolean isThere() throws IOException {
        String page = bucket.text(new S3Bucket.Ask("GET", "", S3Store.query("list-type", "2", "prefix", key),
                S3Store.NOTHING, 0));
        Matcher object = OBJECT.matcher(page);
        return object.find() && S3Bucket.plain(object.group(1)).equals(key)
                && S3Bucket.first("Size", page).equals(Long.toString(sent));
    }

    static void abort(S3Bucket bucket, String key, String upload) throws IOException {
        try {
            bucket.text(new S3Bucket.Ask("DELETE", key, S3Store.query("uploadId", upload), S3Store.NOTHING, 0));
        } catch (NoSuchFileException e) {
            // It is gone already.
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
