package dev.balsa.proxy.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proxy.TestCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredUsersTest {
    private final CommandIndex index = new CommandIndex(TestCommands.specs());
    private final Users users = new Users(index);

    /** Returns the users of a configuration in which {@code app} has these rules, or is absent. */
    private SortedMap<String, String> with(String rules) {
        return with("app", rules);
    }

    private SortedMap<String, String> with(String name, String rules) {
        Users parsed = new Users(index);
        if (!rules.equals("-")) {
            assertThat(parsed.configure(List.of((name + " " + rules).split(" ", -1))))
                    .isNull();
        }
        return new TreeMap<>(parsed.definition().rules());
    }

    private static UserRecord record(SortedMap<String, String> rules) {
        return UserRecord.of(new UserRecord(new Definition(0, rules), List.of()).toBytes());
    }

    private void commit(SortedMap<String, String> rules) {
        users.take(new Definition(users.version() + 1, rules));
    }

    private SortedMap<String, String> merged(List<@Nullable UserRecord> others) {
        SortedMap<String, String> all = new TreeMap<>(users.definition().rules());
        all.putAll(users.configured().merge(users.definition(), others).changes());
        all.values().removeIf(String::isEmpty);
        return all;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # file before | file now         | the cluster's history             | other files differ | they agree
            on >a         | on >a            | on >a, on >b                      | on >b           | on >b
            on >a         | on >a            | on >a, -                          | -               | -
            on >a         | on >b            | on >a                             | on >b           | on >b
            on >a         | on >c            | on >a, on >b                      | on >c           | on >c
            on >a         | -                | on >a, on >b                      | -               | -
            -             | on >a            | -                                 | on >a           | on >a
            -             | -                | on >a                             | on >a           | on >a
            on >a +@all   | on >b +@all      | on >a +@all, off >a +get          | off >b +get     | off >b +get
            on >a +get    | on >a +set       | on >a +get, on >b +get            | on >b +set      | on >b +set
            on >a         | on >a >c         | on >a, on >b                      | on >c           | on >c
            on >a >b      | on >a            | on >a >b, on >b >c                | on >c           | on >c
            on >a         | on >b            | on >a, on >b, on >c               | on >c           | on >c
            on >b         | on >a            | on >a, on >b                      | on >b           | on >a
            on >b         | on >a            | on >a, on >b, on >c               | on >c           | on >c
            on >a         | on nopass        | on >a                             | on >a           | on nopass
            on >a         | on nopass        | on >a, on >b                      | on >b           | on >b
            on >a +get    | on >a +set       | on >a +get, -                     | -               | -
            on >a +get    | on >b +get       | on >a +get, -                     | on >b +get      | on >b +get
            -             | on >a            | on >a, -                          | -               | on >a
            on >a +get    | on >a +@all      | on >a +@all, on >a +get           | on >a +get      | on >a +@all
            off >a        | on >a            | on >a, off >a                     | off >a          | on >a
            on >a         | off >a           | off >a, on >a                     | off >a          | off >a
            """)
    void an_edit_applies_unless_it_may_be_outdated(
            String before, String now, String history, String withOthersDiffering, String withOthersAgreeing) {
        users.configured().start(with(now), record(with(before)));
        for (String rules : history.split(", ", -1)) {
            commit(with(rules));
        }

        assertThat(merged(List.of(record(with(now)), record(with("on >other")))))
                .isEqualTo(with(withOthersDiffering));
        assertThat(merged(Collections.singletonList(null))).isEqualTo(with(withOthersDiffering));
        assertThat(merged(List.of(record(with(now))))).isEqualTo(with(withOthersAgreeing));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # configured  | in force       | result
            on >a +@all   | on >b +get     | on >b +get
            on nopass     | on >b +get     | on >b +get
            on >a +@all   | on nopass +get | on >a +get
            """)
    void a_first_configuration_only_gives_a_password_to_a_default_user_without_one(
            String configured, String inForce, String result) {
        users.configured().start(with("default", configured), null);
        commit(with("default", inForce));

        assertThat(merged(new ArrayList<>())).isEqualTo(with("default", result));
    }

    @Test
    void an_edit_that_was_held_back_is_tried_again_at_the_next_start() {
        users.configured().start(with("on >a"), record(with("on >b")));
        commit(with("on >a"));
        commit(with("on >b"));
        users.configured()
                .applied(users.configured()
                        .merge(users.definition(), List.of(record(with("on >b"))))
                        .heldBack());

        users.configured().start(with("on >a"), users.configured().toStore(2));

        assertThat(merged(List.of(record(with("on >a"))))).isEqualTo(with("on >a"));
    }
}
