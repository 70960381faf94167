package dev.balsa.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command-line reference from the help texts. */
class CliPageTest {
    @Test
    void the_page_has_the_help_of_every_command() throws IOException {
        GeneratedPage page = new GeneratedPage();
        page.heading("Connection options")
                .block("```text\n"
                        + new CommandLine(new AccessOptions())
                                .setUsageHelpWidth(110)
                                .getHelp()
                                .optionList() + "```");
        add(page, Balsa.commandLine().setUsageHelpAutoWidth(false));
        page.check("cli.md", CliPageTest.class);
    }

    private static void add(GeneratedPage page, CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        List<OptionSpec> shared = spec.options().stream()
                .filter(option ->
                        option.userObject() instanceof Field field && field.getDeclaringClass() == AccessOptions.class)
                .toList();
        shared.forEach(spec::remove);
        String help = command.getUsageMessage(CommandLine.Help.Ansi.OFF)
                .replace(System.getProperty("java.io.tmpdir"), "/tmp");
        page.heading(spec.qualifiedName()).block("```text\n" + help + "```");
        if (!shared.isEmpty()) {
            page.block("It also takes the [connection options](#connection-options).");
        }
        command.getSubcommands().values().stream()
                .distinct()
                .filter(sub -> !sub.getCommandSpec().helpCommand())
                .forEach(sub -> add(page, sub));
    }

    @Test
    void every_command_shows_its_help() {
        assertHasHelp(Balsa.commandLine());
    }

    private static void assertHasHelp(CommandLine command) {
        assertThat(command.getCommandSpec().findOption("--help"))
                .as(command.getCommandName())
                .isNotNull();
        command.getSubcommands().values().forEach(CliPageTest::assertHasHelp);
    }
}
