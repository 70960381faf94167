package dev.balsa.node.backup.store;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The objects of a bucket under one prefix. Thread-safe. */
record S3Store(S3Bucket bucket, String prefix, String place, int partBytes) implements Store {
    private static final Pattern PLACE = Pattern.compile("(?i)s3://([^/]+)/?(.*)");

    /** @param place {@code s3://bucket/prefix} */
    static S3Store of(String place, Map<String, String> environment) {
        Matcher parts = PLACE.matcher(place);
        if (!parts.matches()) {
            throw new UserError("'" + place + "' is not a valid S3 destination: use s3://bucket/name");
        }
        String prefix = parts.group(2).replaceFirst("/+$", "");
        return new S3Store(
                new S3Bucket(S3Clients.of(environment, S3Clients.IDLE_TIMEOUT), parts.group(1)),
                prefix.isEmpty() ? "" : prefix + "/",
                place,
                S3Upload.PART_BYTES);
    }

    @Override
    public void put(String name, Content content) throws IOException {
        try (S3Upload upload = new S3Upload(bucket, prefix + name, partBytes)) {
            content.write(upload);
            upload.finish();
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new S3Download(bucket, prefix + name);
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        String next = null;
        do {
            String token = next;
            ListObjectsV2Response page = bucket.call(
                    prefix,
                    s3 -> s3.listObjectsV2(list -> list.bucket(bucket.name())
                            .prefix(prefix + directory)
                            .delimiter("/")
                            .continuationToken(token)));
            for (CommonPrefix child : page.commonPrefixes()) {
                visitor.visit(new Item(child.prefix().substring(prefix.length()), 0));
            }
            for (S3Object object : page.contents()) {
                // Some programs create an empty object for each directory.
                if (!object.key().endsWith("/")) {
                    visitor.visit(new Item(object.key().substring(prefix.length()), object.size()));
                }
            }
            next = page.nextContinuationToken();
        } while (next != null && !next.isEmpty());
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            var _ = bucket.call(
                    name,
                    s3 -> s3.deleteObject(object -> object.bucket(bucket.name()).key(prefix + name)));
        } catch (NoSuchFileException e) {
            // The object is already gone.
        }
    }

    /** Aborts abandoned multipart uploads, whose parts are billed but not listed. */
    @Override
    public void tidy() throws IOException {
        Instant old = Instant.now().minus(ABANDONED);
        for (MultipartUpload upload :
                bucket.call(
                        prefix,
                        s3 -> s3
                                .listMultipartUploadsPaginator(
                                        list -> list.bucket(bucket.name()).prefix(prefix))
                                .uploads()
                                .stream()
                                .toList())) {
            if (upload.initiated().isBefore(old)
                    && upload.key().startsWith(prefix)
                    && Store.isOwn(upload.key().substring(prefix.length()))) {
                S3Upload.abort(bucket, upload.key(), upload.uploadId());
            }
        }
    }

    @Override
    public String toString() {
        return place;
    }
}
