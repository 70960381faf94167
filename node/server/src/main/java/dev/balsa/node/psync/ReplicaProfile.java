package dev.balsa.node.psync;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandSpec;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data that a reader of the replication stream can hold. Immutable.
 *
 * @param commands the lower-case names of its commands; empty if it has not reported them
 * @param missingGroups the command groups of the modules that it lacks
 * @param allowsOmissions whether the user has accepted an incomplete replica by naming a dialect
 */
record ReplicaProfile(RdbDialect dialect, Set<String> commands, Set<String> missingGroups, boolean allowsOmissions) {
    /** A tool receives everything. */
    static final ReplicaProfile TOOL = new ReplicaProfile(RdbDialect.BALSA, Set.of(), Set.of(), true);

    /** @param configured the value of {@code repl-dialect} */
    static ReplicaProfile of(RedisReplicaLink.Greeting greeting, Set<String> commands, String configured) {
        RdbDialect named = Arrays.stream(RdbDialect.values())
                .filter(dialect -> dialect.text().equals(configured))
                .findFirst()
                .orElse(null);
        Set<String> missing = moduleCommands().map(spec -> spec.doc().group()).collect(Collectors.toSet());
        moduleCommands()
                .filter(spec -> commands.isEmpty()
                        ? named != null || greeting.redis8 && isBuiltIntoRedis8(spec)
                        : commands.contains(spec.name()))
                .forEach(spec -> missing.remove(spec.doc().group()));
        return new ReplicaProfile(dialect(greeting, commands, named), commands, Set.copyOf(missing), named != null);
    }

    private static Stream<CommandSpec> moduleCommands() {
        return Commands.TABLE.all().stream()
                .map(Command::spec)
                .filter(spec -> BuiltInModule.hasGroup(spec.doc().group()));
    }

    private static boolean isBuiltIntoRedis8(CommandSpec command) {
        return BuiltInModule.ofGroup(command.doc().group()) == BuiltInModule.VECTOR_SETS;
    }

    private static RdbDialect dialect(
            RedisReplicaLink.Greeting greeting, Set<String> commands, @Nullable RdbDialect named) {
        // Valkey states its version; Redis does not.
        if (!greeting.version.isEmpty()) {
            return greeting.version.matches("(9|[1-9][0-9]+)[.].*") ? RdbDialect.VALKEY_9 : RdbDialect.REDIS_7_0;
        }
        if (commands.isEmpty()) {
            return named != null ? named : greeting.redis8 ? RdbDialect.REDIS_7_4 : RdbDialect.REDIS_7_0;
        }
        RdbDialect newest = commands.contains("arset")
                ? RdbDialect.REDIS_8_8
                : commands.contains("hpexpireat") ? RdbDialect.REDIS_7_4 : RdbDialect.REDIS_7_0;
        return named != null && named.compareTo(newest) < 0 ? named : newest;
    }

    boolean isReported() {
        return !commands.isEmpty();
    }

    /** Returns the name of the feature that the reader lacks for the values of a type, or null. */
    @Nullable
    String lacks(ModuleType type) {
        return missingGroups.contains(type.commandGroup()) ? type.label() : dialect.lacks(type);
    }

    /** Returns the name of the feature that the reader lacks for a command, or null. */
    @Nullable
    String lacks(CommandSpec command) {
        String group = command.doc().group();
        ModuleType type = ModuleTypes.ofCommandGroup(group);
        String lacking = type != null ? lacks(type) : missingGroups.contains(group) ? RdbDialect.INDEXES : null;
        return lacking == null && isReported() && !commands.contains(command.name()) ? command.name() : lacking;
    }

    /** Explains why a replication that needs a feature is refused. Redis logs only the first 255 bytes. */
    String refusal(String feature) {
        return "the replica would lack " + feature
                + (isReported()
                        ? ". Delete that data or upgrade the replica, or set repl-dialect in Balsa to omit it"
                        : ", because it did not report its commands (password, TLS or firewall). Set repl-dialect in"
                                + " Balsa to its release; what that cannot hold is then omitted");
    }
}
