package dev.balsa.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Script-based Node.js libraries on ioredis while the leader is killed: BullMQ and rate-limiter-flexible. The programs
 * are in {@code src/test/npm}. npm installs their packages; without it the tests are skipped.
 */
@Nightly
class NodeProgramsTest {
    private static final int RUN_MAX_SECONDS = 240;

    @RegisterExtension
    static final FailingCluster CLUSTER = new FailingCluster();

    @BeforeAll
    static void install() throws IOException, InterruptedException {
        NodePackages.install();
    }

    @Test
    void no_job_is_lost_or_done_twice_when_the_leader_is_killed() throws Exception {
        runs("jobs.cjs", "\"jobs\":1200,\"limited\":120,\"flows\":90");
    }

    @Test
    void no_more_than_the_limit_pass_when_the_leader_is_killed() throws Exception {
        runs("limits.cjs", "\"millis\":6000");
    }

    /** Runs a program against each frontend concurrently, and kills the leader when the first one requests it. */
    private static void runs(String program, String more) throws Exception {
        CompletableFuture<Void> kill = new CompletableFuture<>();
        CompletableFuture<Void> heal = new CompletableFuture<>();
        Map<String, CompletableFuture<List<String>>> running = new LinkedHashMap<>();
        for (String frontend : List.of("node", "proxy", "cluster")) {
            Process process = start(program, frontend, more);
            running.put(
                    frontend,
                    CompletableFuture.supplyAsync(
                            () -> process.inputReader()
                                    .lines()
                                    .peek(line -> {
                                        if (line.startsWith("kill")) {
                                            kill.complete(null);
                                        } else if (line.startsWith("heal")) {
                                            heal.complete(null);
                                        }
                                    })
                                    .toList(),
                            Thread::startVirtualThread));
        }
        // A program that has exited sends no more requests, so wait for the exit too.
        CompletableFuture<Void> ended = CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new));
        CompletableFuture.anyOf(kill, ended).join();
        CLUSTER.killLeader();
        CompletableFuture.anyOf(heal, ended).join();
        CLUSTER.heal();
        ended.join();
        running.forEach((frontend, lines) ->
                System.out.println(program + " through " + frontend + ": " + String.join("; ", lines.join())));
        assertThat(running)
                .allSatisfy((frontend, lines) ->
                        assertThat(lines.join()).as(frontend).contains("wrong []"));
    }

    private static Process start(String program, String frontend, String more) throws IOException {
        String addresses = String.join("\",\"", CLUSTER.addresses(frontend));
        String wanted = "{\"front\":\"" + frontend + "\",\"addresses\":[\"" + addresses + "\"],\"tag\":\""
                + FailingCluster.TAG
                + "\"," + more + "}";
        Process process = new ProcessBuilder(
                        "node", NodePackages.program(program).toString(), wanted)
                .redirectErrorStream(true)
                .start();
        var _ = process.onExit()
                .completeOnTimeout(process, RUN_MAX_SECONDS, TimeUnit.SECONDS)
                .thenAccept(Process::destroyForcibly);
        return process;
    }
}
