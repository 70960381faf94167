package dev.balsa.proxy.search;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What FT.PROFILE reports about a query: the work of each group, as the frontend sees it. Used once. */
final class Profile {
    private final long beganNanos = System.nanoTime();
    private final Map<Integer, Group> groups = new TreeMap<>();

    private static final class Group {
        long nanos;
        long rounds;
        long matches;
        long rows;
    }

    /** Returns the command that FT.PROFILE runs. */
    static List<String> command(List<String> words) {
        Words in = new Words(words, 2);
        String kind = in.keyword("FT.PROFILE");
        SearchException.require(
                List.of("SEARCH", "AGGREGATE", "HYBRID").contains(kind),
                "No `SEARCH`, `AGGREGATE`, or `HYBRID` provided");
        boolean _ = in.take("LIMITED");
        SearchException.require(in.take("QUERY") && in.hasNext(), "The QUERY keyword is expected");
        List<String> command = new ArrayList<>(List.of("FT." + kind, words.get(1)));
        command.addAll(words.subList(in.position(), words.size()));
        return command;
    }

    /** @param nanos the time from the start of the round until the answer */
    void answered(int number, Partial.Outcome outcome, long nanos) {
        Group group = groups.computeIfAbsent(number, _ -> new Group());
        group.nanos += nanos;
        group.rounds++;
        if (outcome instanceof Partial.Rows rows) {
            group.matches += rows.total();
            group.rows += rows.rows().size();
        }
    }

    double millis() {
        return (System.nanoTime() - beganNanos) / 1e6;
    }

    /** Writes a result, and then the profile. */
    void reply(Consumer<RespWriter> result, RespWriter out) {
        if (out.protocol() == 3) {
            out.map(2);
            out.simple("Results");
            result.accept(out);
            out.simple("Profile");
        } else {
            out.array(2);
            result.accept(out);
        }
        Map<String, Object> profile = new LinkedHashMap<>();
        profile.put("Shards", groups.entrySet().stream().map(Profile::describe).toList());
        profile.put("Coordinator", Map.of("Total Coordinator time", millis()));
        IndexInfo.write(profile, out);
    }

    private static Map<String, Object> describe(Map.Entry<Integer, Group> entry) {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("Shard ID", entry.getKey().toString());
        figures.put("Total profile time", entry.getValue().nanos / 1e6);
        figures.put("Rounds", entry.getValue().rounds);
        figures.put("Matches", entry.getValue().matches);
        figures.put("Rows sent", entry.getValue().rows);
        return figures;
    }
}
