package dev.balsa.node.search;

import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.proto.search.Expression;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.GeoPoint;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.IndexingErrors;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.Value;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the terms and the vectors of one document. Used once. */
final class Extractor {
    /** The words between two values of a field, so that no phrase spans them. */
    private static final int VALUE_GAP = 100;

    /** A shorter text is analyzed about as quickly as it is hashed. */
    private static final int FINGERPRINTED_MIN_BYTES = 64;

    private static final int FINGERPRINT_BYTES = 16;

    /** What a character of a script without spaces counts in addition, because it also begins a bigram. */
    private static final int WIDE_EXTRA_BYTES = 3;

    private final IndexDefinition index;
    private final Index contents;
    private final Source source;
    private final DocumentLimit limit;
    private final Map<Integer, List<FieldVector>> vectors = new LinkedHashMap<>();
    private final Shape.Limit shapes = new Shape.Limit();
    private final String language;
    private long valueBytes;

    // The field that is being read.
    private int current = IndexingErrors.NO_FIELD;
    private List<String> strings = new ArrayList<>();
    private Terms terms = new Terms();
    private int position;
    private int words;

    /** What a field has, before its text is analyzed. */
    private record Values(Terms terms, List<String> texts) {}

    Extractor(Index contents, Source source, DocumentLimit limit) {
        this.limit = limit;
        this.contents = contents;
        this.index = contents.definition();
        this.source = source;
        language = contents.languageOf(source);
    }

    /** Returns whether the FILTER of the index accepts the document. */
    boolean isAccepted(String key) {
        Expression filter = index.filter();
        return filter == null
                || filter.term()
                        .of(name -> {
                            Field field = index.field(name);
                            return name.equals("__key")
                                    ? Value.of(key)
                                    : source.load(field == null ? name : field.identifier(), false);
                        })
                        .isTrue();
    }

    /**
     * @param before the sections of the document so far; a text that has not changed is not analyzed again
     * @throws SearchException if a field has a value that its type does not allow
     */
    Document extract(String key, long expiryMillis, Sections before) {
        // The analysis adds terms to the lexicon, so it begins only when the document cannot be rejected any more.
        List<Values> values = new ArrayList<>();
        for (current = 0; current < index.fields().size(); current++) {
            values.add(read(current, index.fields().get(current)));
        }
        current = IndexingErrors.NO_FIELD;
        double score = source.load(index.scoreField(), false).number();
        List<Section> sections = new ArrayList<>();
        double length = 0;
        for (int number = 0; number < values.size(); number++) {
            Field field = index.fields().get(number);
            Section section = analyze(number, field, values.get(number), before);
            if (!section.isEmpty()) {
                sections.add(section);
            }
            // A product would be rounded differently, and scores must be the same in every release.
            for (int i = 0; i < section.words(); i++) {
                length += field.weight();
            }
        }
        if (expiryMillis != 0) {
            Terms expiry = new Terms();
            expiry.add(new Term(Term.EXPIRY, Term.ofNumber((double) expiryMillis)));
            sections.add(Section.of(Term.EXPIRY, expiry));
        }
        return new Document(
                key, Double.isFinite(score) ? score : index.score(), Math.round(length), new Sections(sections));
    }

    /** Returns the field at which {@link #extract} has failed, or {@link IndexingErrors#NO_FIELD}. */
    int failedField() {
        return current;
    }

    private Values read(int number, Field field) {
        strings = new ArrayList<>();
        terms = new Terms();
        boolean present = source instanceof Source.Json json
                ? addJson(number, field, json.select(field.identifier()))
                : addText(number, field, source.load(field.identifier(), false));
        if (present && field.has(Field.Flag.INDEXMISSING)) {
            terms.add(new Term(Term.PRESENT + number, ""));
        }
        return new Values(terms, strings);
    }

    private Section analyze(int number, Field field, Values values, Sections before) {
        if (values.texts.isEmpty()) {
            return Section.of(number, values.terms);
        }
        String fingerprint = field.has(Field.Flag.NOINDEX) ? "" : fingerprint(values.texts);
        Section earlier = fingerprint.isEmpty() ? null : before.find(number);
        if (earlier != null && earlier.fingerprint().equals(fingerprint)) {
            return earlier;
        }
        position = 0;
        words = 0;
        Text.Builder analyzed = new Text.Builder();
        for (String text : values.texts) {
            addWords(number, field, text, analyzed);
            position += index.isOfJson() ? VALUE_GAP : 0;
        }
        return new Section(number, values.terms, analyzed.build(), position, words, fingerprint);
    }

    /** The hash is cryptographic, because a collision would leave a replica with other terms than a restarted one. */
    private String fingerprint(List<String> texts) {
        if (texts.stream().mapToLong(String::length).sum() < FINGERPRINTED_MIN_BYTES) {
            return "";
        }
        MessageDigest digest = sha256();
        digest.update(Letters.bytes(language));
        for (String text : texts) {
            digest.update(Letters.bytes(" " + text.length() + " "));
            digest.update(Letters.bytes(text));
        }
        return Letters.of(Arrays.copyOf(digest.digest(), FINGERPRINT_BYTES));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the vectors that {@link #extract} has found in a field. */
    List<FieldVector> vectors(int field) {
        return vectors.getOrDefault(field, List.of());
    }

    private static void require(boolean valid, Field field) {
        if (!valid) {
            throw new SearchException("Invalid value for the " + field.type() + " field " + field.name());
        }
    }

    private boolean addJson(int number, Field field, List<JsonValue> matches) {
        require(
                field.type() != Field.Type.GEOSHAPE
                        || matches.size() < 2
                                && matches.stream().noneMatch(match -> match.type() == JsonValue.Type.ARRAY),
                field);
        boolean present = false;
        for (JsonValue match : matches) {
            if (field.type() == Field.Type.VECTOR && match.type() != JsonValue.Type.NULL) {
                count(field, FieldVector.size(field.vectors()));
                addVector(number, field, vectorOf(match, field));
            } else if (match.type() == JsonValue.Type.ARRAY) {
                for (Entries elements = match.entries(); elements.next(); ) {
                    addScalar(number, field, elements.value());
                }
            } else {
                addScalar(number, field, match);
            }
            present |= match.type() != JsonValue.Type.NULL;
        }
        return present;
    }

    private FieldVector vectorOf(JsonValue array, Field field) {
        require(
                array.type() == JsonValue.Type.ARRAY
                        && array.size() == field.vectors().dimensions(),
                field);
        double[] values = new double[field.vectors().dimensions()];
        for (Entries elements = array.entries(); elements.next(); ) {
            require(elements.value().isNumeric(), field);
            values[elements.position()] = elements.value().doubleValue();
        }
        return FieldVector.of(values, contents.isExact(field));
    }

    private void addScalar(int number, Field field, JsonValue value) {
        count(field, Long.BYTES);
        switch (value.type()) {
            case NULL -> {}
            case STRING -> {
                require(field.type() != Field.Type.NUMERIC, field);
                boolean _ = addText(number, field, Value.of(Letters.of(value.utf8())));
            }
            case BOOLEAN -> {
                require(field.type() == Field.Type.TAG, field);
                add(number, field, Boolean.toString(value.isTrue()));
            }
            case INTEGER, NUMBER -> {
                require(field.type() == Field.Type.NUMERIC, field);
                add(number, field, Term.ofNumber(value.doubleValue()));
            }
            case ARRAY, OBJECT -> require(false, field);
        }
    }

    /** Returns whether the value is present. */
    private boolean addText(int number, Field field, Value value) {
        if (value.isNil()) {
            return false;
        }
        String text = value.text();
        count(field, text.length());
        switch (field.type()) {
            case TEXT -> {
                count(field, contents.analyzer().knowsUnicode() ? WIDE_EXTRA_BYTES * countWide(text) : 0);
                strings.add(text);
            }
            case TAG -> addTags(number, field, text);
            case NUMERIC -> {
                require(!Double.isNaN(value.number()), field);
                add(number, field, Term.ofNumber(value.number()));
            }
            case GEO -> {
                GeoPoint place = GeoPoint.parse(text);
                require(place != null, field);
                Objects.requireNonNull(place);
                add(number, field, Term.ofNumber(place.latitude()) + Term.ofNumber(place.longitude()));
            }
            case GEOSHAPE ->
                add(number, field, contents.shape(text, field, shapes).term());
            case VECTOR -> {
                require(text.length() == FieldVector.size(field.vectors()), field);
                addVector(number, field, FieldVector.read(text, field.vectors(), contents.isExact(field)));
            }
        }
        return true;
    }

    /** Returns the number of characters with three or four bytes. */
    private static long countWide(String text) {
        long count = 0;
        for (int i = 0; i < text.length(); i++) {
            count += text.charAt(i) >= 0xe0 ? 1 : 0;
        }
        return count;
    }

    private void count(Field field, long bytes) {
        valueBytes += field.has(Field.Flag.NOINDEX) ? 0 : bytes;
        limit.check(valueBytes);
    }

    private void add(int number, Field field, String text) {
        if (!field.has(Field.Flag.NOINDEX)) {
            terms.add(new Term(number, text));
        }
    }

    private void addVector(int number, Field field, FieldVector vector) {
        require(vector.isFinite(), field);
        vectors.computeIfAbsent(number, _ -> new ArrayList<>()).add(vector);
    }

    private void addWords(int number, Field field, String text, Text.Builder to) {
        if (field.has(Field.Flag.NOINDEX)) {
            return;
        }
        if (text.isEmpty() && field.has(Field.Flag.INDEXEMPTY)) {
            to.add(contents.texts().lexicon().intern(number, ""), position);
        }
        contents.analyzer().forEachToken(text, token -> {
            if (!contents.isStopWord(token.word())) {
                position++;
                words++;
                contents.texts().addTerms(token, number, field, language, to, position);
            }
        });
    }

    private void addTags(int number, Field field, String text) {
        for (int start = 0, end; start <= text.length(); start = end + 1) {
            end = field.separator().isEmpty() ? -1 : text.indexOf(field.separator(), start);
            end = end < 0 ? text.length() : end;
            String tag = field.separator().isEmpty()
                    ? text
                    : text.substring(start, end).trim();
            if (!tag.isEmpty() || field.has(Field.Flag.INDEXEMPTY)) {
                add(
                        number,
                        field,
                        field.has(Field.Flag.CASESENSITIVE)
                                ? tag
                                : contents.analyzer().lower(tag));
            }
        }
    }
}
