package dev.balsa.node.command;

import dev.balsa.node.search.Indexes;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.testkit.Corpus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.Field.Store;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.QueryBuilder;

/**
 * Measures a search index in the engine, on one thread, without the network and the log. Text is measured beside
 * Lucene, in turn. The arguments are {@code text} or {@code vectors}, and the number of documents.
 */
public final class SearchBenchmark {
    private static final int BATCH = 5_000;
    private static final int QUERIES = 200;
    private static final int WARM_UP_ROUNDS = 4;
    private static final int TOP = 10;
    private static final int TAGS = 100;
    private static final int DIMENSIONS = 384;
    /** Like embeddings, the vectors lie near a space of few dimensions. */
    private static final int FACTORS = 24;

    private final EngineServer server = new EngineServer(1, false, 16L << 30);
    private final Indexes indexes = server.state().indexes();
    private final Random random = new Random(1);
    private final Corpus corpus = new Corpus(random);
    private final float[][] factors = new float[FACTORS][DIMENSIONS];

    private interface Work {
        void run() throws IOException;
    }

    private SearchBenchmark() {
        server.state().raiseVersion(ClusterVersion.NEWEST);
        for (float[] factor : factors) {
            for (int i = 0; i < DIMENSIONS; i++) {
                factor[i] = (float) random.nextGaussian();
            }
        }
    }

    public static void main(String[] arguments) throws IOException {
        int count = Integer.parseInt(arguments[1]);
        // The first run warms the JVM up.
        for (int documents : new int[] {count / 20, count / 10, count}) {
            System.out.printf(Locale.ROOT, "%n%,d documents%n", documents);
            SearchBenchmark benchmark = new SearchBenchmark();
            if (arguments[0].equals("text")) {
                benchmark.text(documents);
            } else {
                benchmark.vectors(documents);
            }
            benchmark.server.close();
        }
    }

    private static double seconds(Work work) throws IOException {
        long began = System.nanoTime();
        work.run();
        return (System.nanoTime() - began) / 1e9;
    }

    private void index() {
        while (indexes.hasWork()) {
            indexes.step();
        }
    }

    private Partial.Rows search(String query, String... options) throws IOException {
        Reply reply = server.call(Stream.concat(
                        Stream.of("BALSA", "SEARCH", "id", "", "FT.SEARCH", "i", query, "NOCONTENT", "DIALECT", "2"),
                        Stream.of(options))
                .toList());
        return (Partial.Rows)
                Partial.of(Letters.bytes(((Reply.Bulk) reply).bytes()), 0).outcome();
    }

    private void printIndexing(int documents, double seconds) {
        double bytes = indexes.index("i").counts().counts().entrySet().stream()
                .filter(count -> count.getKey().endsWith(" bytes"))
                .mapToDouble(count -> count.getValue())
                .sum();
        System.out.printf(
                Locale.ROOT,
                "Balsa indexes in %.1f s, %,.0f per second; the index has %,.0f MB, of which %,d MB are on the heap, and the keys %,.0f MB%n",
                seconds,
                documents / seconds,
                bytes / 1e6,
                indexes.heapBytes() / 1_000_000,
                (server.state().usedBytes() - bytes) / 1e6);
    }

    private static double medianMillis(double[] seconds) {
        return Arrays.stream(seconds).sorted().toArray()[seconds.length / 2] * 1e3;
    }

    // -- text -------------------------------------------------------------------------------------------------------

    private void text(int documents) throws IOException {
        server.call("FT.CREATE i SCHEMA body TEXT tag TAG price NUMERIC".split(" ", -1));
        IndexWriterConfig config = new IndexWriterConfig(new EnglishAnalyzer())
                .setRAMBufferSizeMB(256)
                .setMergeScheduler(new SerialMergeScheduler());
        try (IndexWriter lucene = new IndexWriter(new ByteBuffersDirectory(), config)) {
            double ours = 0;
            double theirs = 0;
            for (int first = 0; first < documents; first += BATCH) {
                List<List<String>> batch = new ArrayList<>();
                for (int i = first; i < Math.min(documents, first + BATCH); i++) {
                    batch.add(List.of(
                            "HSET",
                            "d:" + i,
                            "body",
                            corpus.text(150),
                            "tag",
                            "t" + random.nextInt(TAGS),
                            "price",
                            "" + random.nextInt(100_000)));
                }
                ours += seconds(() -> addAll(batch));
                theirs += seconds(() -> addAll(batch, lucene));
            }
            theirs += seconds(lucene::commit);
            printIndexing(documents, ours);
            System.out.printf(Locale.ROOT, "Lucene indexes in %.1f s; ratio %.2f%n", theirs, ours / theirs);
            try (DirectoryReader reader = DirectoryReader.open(lucene)) {
                queries(new IndexSearcher(reader), new QueryBuilder(config.getAnalyzer()));
            }
        }
    }

    private void addAll(List<List<String>> requests) throws IOException {
        for (List<String> request : requests) {
            server.call(request);
            index();
        }
    }

    private static void addAll(List<List<String>> requests, IndexWriter lucene) throws IOException {
        for (List<String> request : requests) {
            lucene.addDocument(List.of(
                    new StringField("key", request.get(1), Store.YES),
                    new TextField("body", request.get(3), Store.NO),
                    new StringField("tag", request.get(5), Store.NO),
                    new DoublePoint("price", Double.parseDouble(request.get(7)))));
        }
    }

    /** A query in both forms. */
    private record Pair(String ours, Supplier<Query> theirs) {}

    private void queries(IndexSearcher lucene, QueryBuilder parser) throws IOException {
        lucene.setQueryCache(null);
        System.out.printf(
                "%-28s%10s%10s%11s%7s%22s%n",
                "top ten, median", "matches", "Balsa ms", "Lucene ms", "ratio", "without the count ms");
        compare("a frequent word", lucene, () -> words(parser, Occur.MUST, corpus.word(10, 100)));
        compare("a common word", lucene, () -> words(parser, Occur.MUST, corpus.word(100, 3_000)));
        compare("a rare word", lucene, () -> words(parser, Occur.MUST, corpus.word(3_000, 100_000)));
        compare("two words", lucene, () -> words(parser, Occur.MUST, corpus.word(10, 3_000), corpus.word(10, 3_000)));
        compare(
                "any of three words",
                lucene,
                () -> words(
                        parser, Occur.SHOULD, corpus.word(10, 3_000), corpus.word(10, 3_000), corpus.word(10, 3_000)));
        compare("a phrase", lucene, () -> {
            String phrase = corpus.word(10, 300) + " " + corpus.word(10, 300);
            return new Pair('"' + phrase + '"', () -> parser.createPhraseQuery("body", phrase));
        });
        compare(
                "a tag of 1 %",
                lucene, () -> {
                    String tag = "t" + random.nextInt(TAGS);
                    return new Pair("@tag:{" + tag + "}", () -> parser.createBooleanQuery("tag", tag));
                });
        compare(
                "a range of 1 %",
                lucene, () -> {
                    int least = random.nextInt(99_000);
                    return new Pair(
                            "@price:[" + least + " " + (least + 999) + "]",
                            () -> DoublePoint.newRangeQuery("price", least, least + 999));
                });
    }

    private static Pair words(QueryBuilder parser, Occur occur, String... words) {
        return new Pair(
                String.join(occur == Occur.MUST ? " " : "|", words),
                () -> parser.createBooleanQuery("body", String.join(" ", words), occur));
    }

    /** FT.SEARCH counts all matches. Lucene is measured with that count, and with its default, which stops at 1,000. */
    private void compare(String name, IndexSearcher lucene, Supplier<Pair> queries) throws IOException {
        double[][] times = new double[3][QUERIES];
        long[] matches = new long[QUERIES];
        for (int i = 0; i < QUERIES * (WARM_UP_ROUNDS + 1); i++) {
            int at = i % QUERIES;
            Pair query = queries.get();
            times[0][at] = seconds(() -> matches[at] = search(query.ours).total());
            times[1][at] = seconds(() -> top(lucene, query.theirs.get(), Integer.MAX_VALUE));
            times[2][at] = seconds(() -> top(lucene, query.theirs.get(), 1_000));
        }
        Arrays.sort(matches);
        double ours = medianMillis(times[0]);
        double theirs = medianMillis(times[1]);
        System.out.printf(
                Locale.ROOT,
                "%-28s%,10d%10.3f%11.3f%7.2f%22.3f%n",
                name,
                matches[QUERIES / 2],
                ours,
                theirs,
                ours / theirs,
                medianMillis(times[2]));
    }

    private static void top(IndexSearcher lucene, Query query, int counted) throws IOException {
        StoredFields keys = lucene.storedFields();
        for (ScoreDoc hit : lucene.search(query, new TopScoreDocCollectorManager(TOP, counted)).scoreDocs) {
            keys.document(hit.doc);
        }
    }

    // -- vectors ----------------------------------------------------------------------------------------------------

    private String vector() {
        float[] sum = new float[DIMENSIONS];
        for (float[] factor : factors) {
            float weight = (float) random.nextGaussian();
            for (int i = 0; i < DIMENSIONS; i++) {
                sum[i] += weight * factor[i];
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (float element : sum) {
            bytes.putFloat(element + random.nextFloat(-1, 1));
        }
        return Letters.of(bytes.array());
    }

    private void vectors(int documents) throws IOException {
        server.call(
                ("FT.CREATE i SCHEMA n NUMERIC v VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM " + DIMENSIONS)
                        .split(" ", -1));
        double seconds = 0;
        for (int i = 0; i < documents; i++) {
            List<String> request = List.of("HSET", "d:" + i, "n", "" + random.nextInt(100), "v", vector());
            seconds += seconds(() -> addAll(List.of(request)));
        }
        printIndexing(documents, seconds);
        System.out.printf("%-28s%10s%10s%n", "ten nearest, median", "ms", "recall");
        for (int percent : new int[] {100, 50, 10, 1}) {
            nearest(percent);
        }
    }

    private void nearest(int percent) throws IOException {
        String filter = percent == 100 ? "*" : "@n:[0 (" + percent + "]";
        double[] times = new double[QUERIES];
        for (int i = 0; i < 2 * QUERIES; i++) {
            String query = vector();
            times[i % QUERIES] = seconds(() -> nearest(filter, query, ""));
        }
        int found = 0;
        for (int i = 0; i < QUERIES / 5; i++) {
            String query = vector();
            List<String> exact = nearest(filter, query, " EF_RUNTIME 1000000");
            found += (int)
                    nearest(filter, query, "").stream().filter(exact::contains).count();
        }
        System.out.printf(
                Locale.ROOT,
                "%-28s%10.2f%10.3f%n",
                "among " + percent + " %",
                medianMillis(times),
                found * 5.0 / QUERIES / TOP);
    }

    private List<String> nearest(String filter, String vector, String options) throws IOException {
        return search("(" + filter + ")=>[KNN " + TOP + " @v $q" + options + "]", "PARAMS", "2", "q", vector)
                .rows()
                .stream()
                .map(ResultRow::key)
                .toList();
    }
}
