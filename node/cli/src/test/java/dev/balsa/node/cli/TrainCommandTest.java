package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Integration
final class TrainCommandTest {
    @Test
    void a_cluster_in_one_process_serves_and_ends() {
        StringWriter out = new StringWriter();
        CommandLine line = Balsa.commandLine().setOut(new PrintWriter(out));
        assertThat(line.execute("train", "--seconds", "5")).isZero();
        assertThat(out.toString()).matches("trained the JVM with [0-9]{3,} commands\\s+");
    }
}
