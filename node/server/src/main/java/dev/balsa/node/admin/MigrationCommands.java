package dev.balsa.node.admin;

import dev.balsa.node.admin.MigrationTasks.MigrationRequest;
import dev.balsa.node.admin.MigrationTasks.Task;
import dev.balsa.node.change.AdminRouter;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * CLUSTER MIGRATION of Redis 8.4, and MIGRATESLOTS, GETSLOTMIGRATIONS and CANCELSLOTMIGRATIONS of Valkey 9.
 * Thread-safe.
 */
public final class MigrationCommands {
    private static final String SYNTAX = "syntax error";

    private final TopologyView view;
    private final MigrationTasks migrations;

    /** A handler that receives the arguments after the subcommand, in lower case. */
    @FunctionalInterface
    private interface Body {
        void run(List<String> words, RespWriter reply) throws IOException, InterruptedException;
    }

    public MigrationCommands(TopologyView view, MetadataStore metadata, AdminRouter admin) {
        this.view = view;
        this.migrations = new MigrationTasks(metadata, admin);
    }

    public List<AdminRow> table() {
        return List.of(
                row("migration", this::migration),
                row("migrateslots", this::migrateSlots),
                row("getslotmigrations", this::getSlotMigrations),
                row("cancelslotmigrations", this::cancelSlotMigrations));
    }

    private AdminRow row(String name, Body body) {
        return new AdminRow("cluster|" + name, call -> {
            if (!call.lacksCluster(view)) {
                List<String> words = call.words(2);
                call.answerFrom(reply -> body.run(words, reply));
            }
        });
    }

    // CLUSTER MIGRATION IMPORT start end ... | CANCEL ID id | CANCEL ALL | STATUS [ID id | ALL]
    private void migration(List<String> words, RespWriter reply) throws IOException, InterruptedException {
        List<String> rest = words.subList(1, words.size());
        switch (words.getFirst()) {
            case "import" ->
                reply.bulk(migrations
                        .begin(List.of(new MigrationRequest(slots(rest), view.nodeId())))
                        .getFirst()
                        .id());
            case "cancel" -> reply.integer(migrations.cancel(chosen(rest)));
            case "status" -> status(chosen(rest.isEmpty() ? List.of("all") : rest), reply);
            default -> throw new IllegalArgumentException(SYNTAX);
        }
    }

    private static Predicate<Task> chosen(List<String> words) {
        if (words.size() == 2 && words.getFirst().equals("id")) {
            return task -> task.id().equals(words.getLast());
        }
        if (!words.equals(List.of("all"))) {
            throw new IllegalArgumentException(SYNTAX);
        }
        return _ -> true;
    }

    private void status(Predicate<Task> chosen, RespWriter reply) throws IOException, InterruptedException {
        List<Task> tasks = migrations.tasks().stream().filter(chosen).toList();
        reply.array(tasks.size());
        for (Task task : tasks) {
            reply.map(10);
            reply.entry("id", task.id());
            reply.entry("slots", ranges(task));
            reply.entry("source", task.source());
            reply.entry("dest", task.request().node());
            reply.entry("operation", task.request().node().equals(view.nodeId()) ? "import" : "migrate");
            reply.entry(
                    "state",
                    switch (task.state()) {
                        case RUNNING -> "running";
                        case DONE -> "completed";
                        case CANCELLED -> "canceled";
                    });
            reply.entry("last_error", "");
            reply.entry("create_time", task.startMillis());
            reply.entry("start_time", task.startMillis());
            reply.entry("end_time", task.endMillis());
        }
    }

    // CLUSTER MIGRATESLOTS SLOTSRANGE start end ... NODE id [SLOTSRANGE ...]
    private void migrateSlots(List<String> words, RespWriter reply) throws IOException, InterruptedException {
        List<MigrationRequest> requests = new ArrayList<>();
        for (List<String> rest = words; !rest.isEmpty(); ) {
            int node = rest.indexOf("node");
            if (!rest.getFirst().equals("slotsrange") || node < 0 || node + 1 == rest.size()) {
                throw new IllegalArgumentException(SYNTAX);
            }
            String id = rest.get(node + 1);
            if (view.map().node(id) == null) {
                throw new IllegalArgumentException("Unknown node " + id);
            }
            requests.add(new MigrationRequest(slots(rest.subList(1, node)), id));
            rest = rest.subList(node + 2, rest.size());
        }
        var _ = migrations.begin(requests);
        reply.ok();
    }

    private void getSlotMigrations(List<String> none, RespWriter reply) throws IOException, InterruptedException {
        List<Task> tasks = migrations.tasks();
        reply.array(tasks.size());
        for (Task task : tasks) {
            reply.map(9);
            reply.entry("name", task.id());
            reply.entry("operation", task.request().node().equals(view.nodeId()) ? "IMPORT" : "EXPORT");
            reply.entry("slot_ranges", ranges(task));
            reply.entry("target_node", task.request().node());
            reply.entry("source_node", task.source());
            reply.entry("create_time", task.startMillis() / 1000);
            reply.entry("last_update_time", Math.max(task.startMillis(), task.endMillis()) / 1000);
            reply.entry(
                    "state",
                    switch (task.state()) {
                        case RUNNING -> "replicating";
                        case DONE -> "success";
                        case CANCELLED -> "cancelled";
                    });
            reply.entry("message", "");
        }
    }

    private void cancelSlotMigrations(List<String> none, RespWriter reply) throws IOException, InterruptedException {
        if (migrations.cancel(_ -> true) == 0) {
            throw new IllegalStateException("No migrations ongoing");
        }
        reply.ok();
    }

    /** Parses pairs of first and last slot. */
    private static BitSet slots(List<String> words) {
        if (words.isEmpty() || words.size() % 2 != 0) {
            throw new IllegalArgumentException(SYNTAX);
        }
        BitSet slots = new BitSet();
        for (int i = 0; i < words.size(); i += 2) {
            int first = slot(words.get(i));
            int last = slot(words.get(i + 1));
            if (first > last) {
                throw new IllegalArgumentException(
                        "start slot number " + first + " is greater than end slot number " + last);
            }
            slots.set(first, last + 1);
        }
        return slots;
    }

    private static int slot(String word) {
        if (!word.matches("[0-9]{1,5}") || Integer.parseInt(word) >= Slots.COUNT) {
            throw new IllegalArgumentException("Invalid or out of range slot");
        }
        return Integer.parseInt(word);
    }

    private static String ranges(Task task) {
        return ClusterMap.ranges(task.request().slots()).stream()
                .map(range -> range.first() + "-" + range.last())
                .collect(Collectors.joining(" "));
    }
}
