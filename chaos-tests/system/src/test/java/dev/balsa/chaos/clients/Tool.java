package dev.balsa.chaos.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a Redis program to completion. Stateless. */
public final class Tool {
    private static final int RUN_MAX_SECONDS = 400;

    private Tool() {}

    /**
     * The result of a run.
     *
     * @param output standard output and standard error
     * @param cut whether the program timed out and was killed
     */
    public record Result(int status, String output, boolean cut) {
        List<String> lines() {
            return output.lines().toList();
        }
    }

    /** @param input the program's standard input */
    public static Result run(String input, List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread writer = Thread.ofVirtual().start(() -> {
            try (var out = process.getOutputStream()) {
                out.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The program exited without reading all input; its status and output give the reason.
                throw new UncheckedIOException(e);
            }
        });
        AtomicBoolean cut = new AtomicBoolean();
        Thread limit = Thread.ofVirtual().start(() -> {
            process.onExit()
                    .completeOnTimeout(process, RUN_MAX_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (process.isAlive()) {
                cut.set(true);
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        });
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();
        writer.join();
        limit.join();
        return new Result(status, output, cut.get());
    }
}
