package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.internal.InternalCommand;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class InternalCommandsTest {
    @Test
    void the_command_table_and_the_protocol_name_the_same_subcommands() {
        Command container = Commands.TABLE.all().stream()
                .filter(command -> command.word().equals("BALSA"))
                .findFirst()
                .orElseThrow();
        // The applier assembles long commands before it consults the table.
        List<InternalCommand> withoutRow = List.of(InternalCommand.PART, InternalCommand.RUN_PARTS);
        assertThat(container.subcommands().stream()
                        .map(command -> command.spec().name()))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(InternalCommand.values())
                        .filter(command -> !withoutRow.contains(command))
                        .map(InternalCommand::fullName)
                        .toList());
    }
}
