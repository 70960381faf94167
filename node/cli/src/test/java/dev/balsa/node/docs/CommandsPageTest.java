package dev.balsa.node.docs;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the command reference from the command table, with links to the differences from Redis. */
class CommandsPageTest {
    @Test
    void the_page_has_every_command() throws IOException {
        List<String> sections =
                List.of(Files.readString(GeneratedPage.root().resolve("docs/reference/compatibility.md"))
                        .split("\n## ", -1));
        Map<String, List<Command>> groups = Commands.TABLE.all().stream()
                .flatMap(command ->
                        command.subcommands().isEmpty() ? Stream.of(command) : command.subcommands().stream())
                .filter(command ->
                        !command.spec().doc().internal() && !command.word().equals("HELP"))
                .sorted(Comparator.comparing(command -> command.spec().name()))
                .collect(Collectors.groupingBy(
                        command -> command.spec().doc().group(), TreeMap::new, Collectors.toList()));
        GeneratedPage page = new GeneratedPage();
        groups.forEach((group, commands) -> {
            page.heading(group).table("Command", "Since", "Description", "Notes");
            commands.forEach(command -> page.row(
                    "`" + name(command) + "`",
                    command.spec().doc().since(),
                    description(command),
                    notes(command, sections.subList(1, sections.size()))));
        });
        page.check("commands.md", CommandsPageTest.class);
    }

    private static String name(Command command) {
        return command.spec().name().replace('|', ' ').toUpperCase(Locale.ROOT);
    }

    private static String description(Command command) {
        return command.refusal() == null
                ? command.spec().doc().summary()
                : command.refusal().replaceFirst("^.*? is not supported", "**Not supported**");
    }

    /** @param sections those of the compatibility page, each starting with its title */
    private static String notes(Command command, List<String> sections) {
        List<String> notes = new ArrayList<>();
        CommandSpec.Deprecation deprecation = command.spec().doc().deprecation();
        if (deprecation != null) {
            notes.add("deprecated in Redis " + deprecation.since());
        }
        Pattern mention = Pattern.compile("(?<![A-Z_] )(?<![A-Z_-])" + name(command) + "(?![A-Z_-])");
        for (String section : command.refusal() == null ? sections : List.<String>of()) {
            String title = section.substring(0, section.indexOf('\n'));
            if (mention.matcher(section).find()) {
                notes.add("[" + title + "](compatibility.md#" + ManualTest.anchor(title) + ")");
            }
        }
        if (command.runsScript()) {
            notes.add("[Scripts](scripts.md)");
        }
        return String.join("; ", notes);
    }
}
