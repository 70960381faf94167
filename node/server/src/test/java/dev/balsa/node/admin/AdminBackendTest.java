package dev.balsa.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.metrics.CommandStats;
import dev.balsa.node.metrics.LatencyEvents;
import dev.balsa.node.metrics.SlowLog;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.DefaultEventLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminBackendTest {
    private final AdminBackend admin =
            new AdminBackend(List.of(), new CommandStats(new SlowLog(() -> 0, id -> null), new LatencyEvents(() -> 0)));

    @Test
    void a_command_with_a_body_but_no_key_is_help_and_is_answered() {
        List<String> containers = new ArrayList<>();
        for (Command command : Commands.TABLE.all()) {
            for (Command sub : command.subcommands()) {
                String container = command.word();
                // BALSA is internal to the frontend and the log; any group can answer FUNCTION and SCRIPT.
                boolean elsewhere = List.of("BALSA", "FUNCTION", "SCRIPT").contains(container);
                if (!elsewhere
                        && !sub.isServedElsewhere()
                        && sub.spec().keySpecs().isEmpty()
                        && !sub.spec().isWrite()) {
                    containers.add(container);
                    assertThat(sub.word()).as(container).isEqualTo("HELP");
                    assertThat(answer(sub.spec(), container, "help"))
                            .startsWith("*")
                            .contains("+" + container + " <subcommand>");
                }
            }
        }
        assertThat(containers).contains("OBJECT", "XINFO", "XGROUP");
    }

    @Test
    void an_unknown_subcommand_is_refused() {
        CommandSpec spec = Commands.TABLE.all().getFirst().spec();
        assertThat(answer(spec, "object", "foo")).isEqualTo("-ERR unknown command 'object'");
    }

    private String answer(CommandSpec spec, String... words) {
        Asked asked = new Asked(spec);
        admin.submit(asked, Args.of(words));
        return asked.reply;
    }

    private static final class Asked extends FakeRequest {
        private String reply = "";

        Asked(CommandSpec spec) {
            super(new DefaultEventLoop(), spec);
        }

        @Override
        protected void ended(String outcome) {
            reply += outcome;
        }
    }
}
