package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScriptRowsTest {
    /**
     * A frontend sends the user's ACL permissions with these commands, and knows them only from the node's COMMAND
     * reply.
     */
    @Test
    void a_frontend_reports_by_their_flags_which_commands_run_scripts() {
        List<Command> rows = Commands.TABLE.all();
        CommandIndex frontend =
                new CommandIndex(rows.stream().map(Command::spec).toList());
        List<String> known = frontend.entries().stream()
                .filter(CommandEntry::runsScript)
                .map(CommandEntry::name)
                .toList();
        assertThat(known)
                .containsExactlyInAnyOrderElementsOf(rows.stream()
                        .filter(Command::runsScript)
                        .map(row -> row.spec().name())
                        .toList());
        assertThat(known).contains("eval", "evalsha_ro", "fcall");
    }
}
