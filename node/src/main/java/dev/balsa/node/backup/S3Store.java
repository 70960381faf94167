package dev.balsa.node.backup;

import dev.balsa.node.cli.error.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A bucket, or what is below a name in it. Thread-safe. */
final class S3Store implements Store {
    private static final Duration ABANDONED = Duration.ofDays(1);
    private static final Pattern PLACE = Pattern.compile("s3://([^/]+)/?(.*)");
    private static final Pattern OBJECT = Pattern.compile("<Contents>(.*?)</Contents>", Pattern.DOTALL);
    private static final Pattern UPLOAD = Pattern.compile("<Upload>(.*?)</Upload>", Pattern.DOTALL);
    static final byte[] NOTHING = {};

    private final S3Bucket bucket;
    private final String beginning;
    private final String place;
    private final int partBytes;

    S3Store(S3Bucket bucket, String beginning, String place, int partBytes) {
        this.bucket = bucket;
        this.beginning = beginning;
        this.place = place;
        this.partBytes = partBytes;
    }

    /**
     * By the variables that all tools for S3 know.
     *
     * @param place {@code s3://bucket/beginning}
     */
    static S3Store of(String place, Map<String, String> environment) {
        Matcher parts = PLACE.matcher(place);
        if (!parts.matches()) {
            throw new UserError("'" + place + "' is no place in a bucket: use s3://bucket/name");
        }
        String name = parts.group(1);
        String beginning = parts.group(2).replaceFirst("/+$", "");
        String region = environment.getOrDefault("AWS_REGION",
                environment.getOrDefault("AWS_DEFAULT_REGION", "us-east-1"));
        String keyId = environment.getOrDefault("AWS_ACCESS_KEY_ID", "");
        String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
        if (keyId.isEmpty() || secret.isEmpty()) {
            throw new UserError("a bucket needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        String own = environment.getOrDefault("AWS_ENDPOINT_URL_S3", environment.getOrDefault("AWS_ENDPOINT_URL", ""));
        // A certificate for *.s3... holds for one name before the dot.
        String address = !own.isEmpty() ? own.replaceFirst("/+$", "") + "/" + name
                : name.contains(".") ? "https://s3." + region + ".amazonaws.com/" + name
                : "https://" + name + ".s3." + region + ".amazonaws.com";
        S3Signature signature =
                new S3Signature(keyId, secret, environment.getOrDefault("AWS_SESSION_TOKEN", ""), region);
        return new S3Store(new S3Bucket(endpoint(address), name, signature), beginning.isEmpty() ? "" : beginning + "/",
                place, S3Upload.PART_BYTES);
    }

    private static URI endpoint(String address) {
        try {
            URI uri = URI.create(address);
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            // Said below.
        }
        throw new UserError("AWS_ENDPOINT_URL is no address: use https://host:port");
    }

    static SortedMap<String, String> query(String... pairs) {
        SortedMap<String, String> query = new TreeMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            query.put(pairs[i], pairs[i + 1]);
        }
        return query;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        try (S3Upload upload = new S3Upload(bucket, beginning + name, partBytes)) {
            content.write(upload);
            upload.finish();
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new S3Download(bucket, beginning + name);
    }

    @Override
    public List<Item> list(String names) throws IOException {
        List<Item> found = new ArrayList<>();
        String next = "";
        do {
            SortedMap<String, String> query = query("list-type", "2", "prefix", beginning + names);
            if (!next.isEmpty()) {
                query.put("continuation-token", next);
            }
            String page = bucket.text(new S3Bucket.Ask("GET", "", query, NOTHING, 0));
            for (Matcher object = OBJECT.matcher(page); object.find(); ) {
                found.add(new Item(S3Bucket.first("Key", object.group(1)).substring(beginning.length()),
                        Long.parseLong(S3Bucket.first("Size", object.group(1)))));
            }
            next = S3Bucket.first("IsTruncated", page).equals("true")
                    ? S3Bucket.first("NextContinuationToken", page) : "";
        } while (!next.isEmpty());
        return found;
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            bucket.text(new S3Bucket.Ask("DELETE", beginning + name, query(), NOTHING, 0));
        } catch (NoSuchFileException e) {
            // That is what was wanted.
        }
    }

    /** Parts of uploads that nobody ended are paid for, and seen by nobody. */
    @Override
    public void tidy() throws IOException {
        String page = bucket.text(new S3Bucket.Ask("GET", "", query("uploads", "", "prefix", beginning), NOTHING, 0));
        Instant old = Instant.now().minus(ABANDONED);
        for (Matcher upload = UPLOAD.matcher(page); upload.find(); ) {
            String key = S3Bucket.first("Key", upload.group(1));
            if (isBefore(S3Bucket.first("Initiated", upload.group(1)), old) && key.startsWith(beginning)) {
                S3Upload.abort(bucket, key, S3Bucket.first("UploadId", upload.group(1)));
            }
        }
    }

    private static boolean isBefore(String time, Instant old) {
        try {
            return Instant.parse(time).isBefore(old);
        } catch (DateTimeException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return place;
    }
}
