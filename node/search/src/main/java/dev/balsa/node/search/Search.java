package dev.balsa.node.search;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.proto.search.Catalog;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.Report;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.Spelling;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of FT.SEARCH, FT.AGGREGATE or a {@link Report}, over a complete index. A search runs in steps, between
 * which its view must be among the {@link Views} of the index. Used once.
 */
public final class Search {
    private final View view;
    private final Agenda agenda = new Agenda();
    private int fieldsNeeded;
    private Partial.Outcome outcome = new Partial.Running();

    private Search(Index index) {
        view = index.view();
    }

    /** Plans a query whose result every replica computes alike, so that the HNSW graph is not used. */
    public static Search reproducible(Index index, SearchRequest request, HeapBudget limit) {
        Search search = new Search(index);
        new Plan(search.view, request, search.agenda, limit, true).rows(null, new Plan.Part(true, null), search::end);
        return search;
    }

    /**
     * Plans a query. If its scores need statistics that it lacks, its outcome is this group's statistics.
     *
     * @param statistics the sum over all groups, or null
     * @param isOnlyGroup whether this group's statistics and rows are those of all
     * @param after the last row of the previous batch of a cursor, or null
     */
    public static Search of(
            Index index,
            SearchRequest request,
            Partial.@Nullable Counts statistics,
            boolean isOnlyGroup,
            @Nullable ResultRow after,
            HeapBudget limit) {
        Search search = new Search(index);
        Plan plan = new Plan(search.view, request, search.agenda, limit, false);
        search.fieldsNeeded = plan.fieldsNeeded();
        if (statistics == null && !isOnlyGroup && plan.needsStatistics()) {
            Partial.Counts own = plan.statistics();
            search.agenda.then(() -> search.end(own));
        } else if (statistics != null && !isOnlyGroup && plan.needsHighestScore(statistics)) {
            Partial.Counts own = plan.highestScore(statistics);
            search.agenda.then(() -> search.end(own));
        } else {
            plan.rows(statistics, new Plan.Part(isOnlyGroup, after), search::end);
        }
        return search;
    }

    /** @param words the whole command */
    public static Search of(Report report, Index index, List<String> words, Catalog catalog, HeapBudget limit) {
        return switch (report) {
            case TAGVALS -> ofTags(index, words.getLast(), limit);
            case SPELLCHECK -> ofSpelling(index, Spelling.parse(words), catalog, limit);
            case EXPLAIN, EXPLAINCLI -> {
                Search search = new Search(index);
                List<String> lines =
                        new Plan(search.view, new SearchRequest(words), new Agenda(), limit, false).explain();
                search.end(new Partial.Counts(Collections.emptyMap(), lines));
                yield search;
            }
        };
    }

    private static Search ofSpelling(Index index, Spelling request, Catalog catalog, HeapBudget limit) {
        Search search = new Search(index);
        Condition query = QueryParser.parse(index, request.query());
        search.fieldsNeeded = Condition.fieldsNeeded(query);
        Partial.Counts counts =
                new Spellchecker(search.view, search.agenda, limit).check(request, query, catalog.dictionaries());
        search.agenda.then(() -> search.end(counts));
        return search;
    }

    private static Search ofTags(Index index, String name, HeapBudget limit) {
        Field field = index.definition().field(name);
        SearchException.require(field != null, "No such field");
        SearchException.require(Objects.requireNonNull(field).type() == Field.Type.TAG, "Not a tag field");
        Search search = new Search(index);
        search.fieldsNeeded = index.definition().numberOf(name) + 1;
        Set<String> tags = new LinkedHashSet<>();
        HeapBudget budget = limit.another();
        new Scans(index, search.agenda)
                .tags(
                        index.definition().numberOf(name),
                        "",
                        entry -> search.view.documents().has(Term.document(entry)),
                        tag -> budget.spend(tags.add(tag) ? 100L + tag.length() : 0));
        search.agenda.then(() -> search.end(new Partial.Counts(Collections.emptyMap(), List.copyOf(tags))));
        return search;
    }

    /** Runs a part of a search, whose refusal becomes its outcome. */
    public static Partial.Outcome orRefusal(Supplier<Partial.Outcome> part) {
        try {
            return part.get();
        } catch (SearchException | ModuleException refusal) {
            return new Partial.Refused(String.valueOf(refusal.getMessage()));
        }
    }

    /** Returns false while a field that the query names is being added to the index. */
    public boolean hasItsFields() {
        return view.index().reflects(fieldsNeeded);
    }

    private void end(Partial.Outcome result) {
        outcome = result;
    }

    View view() {
        return view;
    }

    /** Runs steps until the search ends or must pause. The outcome is {@code Running} in the latter case. */
    Partial.Outcome run(BooleanSupplier mustPause) {
        while (agenda.step()) {
            if (mustPause.getAsBoolean()) {
                break;
            }
        }
        return outcome;
    }

    /** Runs all steps. */
    public Partial.Outcome finish() {
        return run(() -> false);
    }
}
