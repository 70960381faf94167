package dev.balsa.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.change.AdminRouter;
import dev.balsa.node.change.Change;
import dev.balsa.node.change.ChangeRequest;
import dev.balsa.node.controller.SteppedCluster;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MigrationTasksTest {

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(3, 2);

    @Test
    void a_request_that_reaches_the_leader_after_its_timeout_moves_no_slots() throws Exception {
        List<ChangeRequest> delayed = new ArrayList<>();
        AdminRouter admin = new AdminRouter(cluster.metadata, cluster, (node, command) -> {
            if (!InternalCommand.CHANGE.is(command)) {
                return cluster.ask(node, command);
            }
            delayed.add(ChangeRequest.of(command));
            return CompletableFuture.failedFuture(new IOException("timeout"));
        });
        MigrationTasks tasks = new MigrationTasks(cluster.metadata, admin);
        var request = new MigrationTasks.MigrationRequest(
                Slots.parse("0-9,16000-16009"), SteppedCluster.node(1).id());

        assertThatThrownBy(() -> tasks.begin(List.of(request))).hasMessageEndingWith("timeout");
        admin.serve(delayed.getFirst());
        assertThat(cluster.slots()).allMatch(group -> group.requests().isEmpty());

        // The withdrawal does not affect another request for these slots.
        Change.MoveSlots late = (Change.MoveSlots) delayed.getFirst().change();
        admin.serve(new ChangeRequest(ChangeRequest.Mode.APPLY, new Change.MoveSlots(late.slots(), late.target())));
        assertThat(cluster.slots()).anyMatch(group -> !group.requests().isEmpty());
    }
}
