package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.Metric;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InfoLayoutTest {
    private final List<Metric<Integer>> table = new ArrayList<>();

    private void add(String section, String field) {
        table.add(new InfoName<Integer>(section, field).number(of -> of));
    }

    private static List<String> names(List<Metric<Integer>> figures) {
        return figures.stream().map(figure -> figure.name().field()).toList();
    }

    @Test
    void metrics_without_a_place_come_last_in_their_section() {
        add("Clients", "new_one");
        List.of(
                        "total_blocking_keys_on_nokey",
                        "total_blocking_keys",
                        "tracking_clients",
                        "blocked_clients",
                        "maxclients",
                        "connected_clients",
                        "total_watched_keys",
                        "watching_clients",
                        "pubsub_clients")
                .forEach(field -> add("Clients", field));
        assertThat(names(InfoLayout.section("Clients", table)))
                .containsExactly(
                        "connected_clients",
                        "cluster_connections",
                        "maxclients",
                        "client_recent_max_input_buffer",
                        "client_recent_max_output_buffer",
                        "blocked_clients",
                        "tracking_clients",
                        "pubsub_clients",
                        "watching_clients",
                        "clients_in_timeout_table",
                        "total_watched_keys",
                        "total_blocking_keys",
                        "total_blocking_keys_on_nokey",
                        "new_one");
    }

    @Test
    void a_place_without_its_metric_and_two_metrics_of_one_name_are_mistakes() {
        assertThatThrownBy(() -> InfoLayout.section("CPU", table)).hasMessageContaining("used_cpu_sys");
        add("Modules", "twice");
        add("Modules", "twice");
        assertThatThrownBy(() -> InfoLayout.section("Modules", table)).hasMessageContaining("twice");
    }
}
