package dev.balsa.node.command.sketch;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.proto.command.CommandFlag;

/**
 * The rows of one family of filters or sketches. The key is the first argument, and a write causes no keyspace event.
 */
record SketchRows(String group) {
    Row write(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.write(group, name, arity, body, flags)
                .key("RW ACCESS UPDATE", 1)
                .silent();
    }

    Row read(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.read(group, name, arity, body, flags).key("RO ACCESS", 1);
    }
}
