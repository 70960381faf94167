package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.error.Failure;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** CLI commands that fail. */
class FailureTest {
    private static final String SECRET = "dummy-secret";

    @TempDir
    private Path directory;

    /** Returns the error output of a command that must fail. */
    private static String failing(String... words) {
        StringWriter output = new StringWriter();
        CommandLine line = Balsa.commandLine();
        line.setErr(new PrintWriter(output));
        line.getSubcommands().values().forEach(command -> command.setErr(new PrintWriter(output)));
        assertThat(line.execute(words)).as(output.toString()).isNotZero();
        return output.toString();
    }

    static void assertOneSentence(String what, String... words) {
        assertThat(failing(words)).startsWith("balsa: ").contains(what).hasLineCount(1);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    @Test
    void no_password_is_ever_printed() throws IOException {
        String port = Integer.toString(Ports.free());
        String dump = file("dump.rdb", "REDIS0010");
        List<List<String>> commands = new ArrayList<>(List.of(
                List.of("import", dump, "--addr", "127.0.0.1:" + port, "--pass", SECRET),
                List.of("import", dump, "--addr", "127.0.0.1:" + port, "--pas=" + SECRET),
                List.of("import", dump, "--addr", "127.0.0.1:" + port, "--pass", "two", SECRET),
                List.of("status", "--addr", "127.0.0.1:" + port, "-a", SECRET),
                List.of("status", "--addr", "127.0.0.1:" + port, "-q" + SECRET),
                List.of("--pass", SECRET),
                List.of("server", "--requirepass", SECRET, "--prot", "1"),
                List.of("server", "--requirepass=" + SECRET),
                List.of("server", "--requirepass", "two", SECRET),
                List.of("server", "-a", SECRET),
                List.of("server", "--masterauth", SECRET, "--port", "0"),
                List.of("server", file("user.conf", "port 0\ncluster-port 0\nuser a on >" + SECRET)),
                List.of("server", file("auth.conf", "port 0\nmasterauth " + SECRET)),
                List.of("server", file("rename.conf", "rename-command CONFIG " + SECRET)),
                List.of("server", file("quote.conf", "requirepass \"" + SECRET)),
                List.of("proxy", file("proxy.conf", "masterauth " + SECRET + " two")),
                List.of("proxy", file("seeds.conf", "requirepass " + SECRET + "\nmasterauth " + SECRET))));
        commands.add(List.of("node", file("node.conf", "cluster-secret " + SECRET + " two")));
        for (List<String> command : commands) {
            assertThat(failing(command.toArray(String[]::new)))
                    .as(String.valueOf(command))
                    .doesNotContain(SECRET);
        }
    }

    @Test
    void a_startup_failure_is_one_sentence() throws IOException {
        String notDirectory = file("file", "");
        String port = Integer.toString(Ports.free());
        assertOneSentence("file cannot be created: ", "server", "--port", port, "--dir", notDirectory);
        assertOneSentence("file/below cannot be created: ", "server", "--port", port, "--dir", notDirectory + "/below");
        assertOneSentence("file cannot be created: ", "up", "--dir", notDirectory);
        assertOneSentence(
                "'no.such.host.invalid'",
                "server",
                "--port",
                port,
                "--dir",
                directory.toString(),
                "--bind",
                "no.such.host.invalid");
        assertOneSentence("no-such.conf: no such file", "server", "no-such.conf");
        assertOneSentence("no-such.rdb", "import", "no-such.rdb");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String theirs = Integer.toString(taken.getLocalPort());
            assertOneSentence(
                    "port " + theirs + " (port) is in use",
                    "server",
                    "--port",
                    theirs,
                    "--raft-port",
                    port,
                    "--dir",
                    directory.toString());
            assertOneSentence(
                    "port " + theirs + " (raft-port, for replication) is in use",
                    "server",
                    "--port",
                    port,
                    "--raft-port",
                    theirs,
                    "--dir",
                    directory.toString());
            assertOneSentence(
                    "port " + theirs + " (port) is in use", "proxy", file("proxy.conf", "seeds a:1"), "--port", theirs);
        }
    }

    @Test
    void a_typo_gets_a_suggestion() {
        assertOneSentence("unknown command 'stauts' (did you mean 'balsa status'?)", "stauts");
        assertOneSentence("'cluster remvoe' (did you mean 'balsa cluster remove'?)", "cluster", "remvoe", "db4");
        assertOneSentence("(did you mean 'balsa status'?)", "cluster", "status");
        assertOneSentence("(did you mean 'balsa cluster drain'?)", "drain", "db4");
        assertOneSentence("start it with 'balsa node --join", "cluster", "add", "db7");
        assertOneSentence("(did you mean 'balsa backup list'?)", "backup", "lst");
        String own = "127.0.0.1:" + Ports.free();
        assertOneSentence("(did you mean 'balsa migrate abort'?)", "migrate", "abrot", "--to", own);
        assertOneSentence("(did you mean 'balsa migrate verify'?)", "migrate", "verfy", "redis://" + own, "--to", own);
        assertOneSentence(
                "unknown option --dryrun (did you mean '--dry-run'?); see 'balsa cluster remove --help'",
                "cluster",
                "remove",
                "db4",
                "--dryrun",
                "--addr",
                own);
        assertOneSentence("unknown command 'xyzzy'; see 'balsa help'", "xyzzy");
    }

    @Test
    void words_that_are_no_text_are_refused_before_they_name_a_file() {
        assertThat(Failure.unreadable("server", "--dir", "b\uFFFDro"))
                .startsWith("argument 3 of the command line is invalid")
                .contains("LC_ALL=C.UTF-8");
        assertThat(Failure.unreadable("server", "--dir", "büro")).isNull();
    }
}
