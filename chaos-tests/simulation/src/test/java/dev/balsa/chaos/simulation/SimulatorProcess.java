package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code balsa simulate} in a child process, because the simulation needs JVM options of its own. */
final class SimulatorProcess {
    /** The optimizing compiler pays off only after some minutes. */
    static final List<String> SHORT = List.of("-XX:TieredStopAtLevel=1");

    static final List<String> LONG = List.of();

    private SimulatorProcess() {}

    record Result(int status, String output) {}

    /** Also prints the output, as it arrives. */
    static Result run(Class<?> main, List<String> compiler, String arguments, String... likes)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.add("@" + PlantedBug.checkout().resolve(SimulationLoader.JVM_FLAGS));
        command.addAll(compiler);

        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Stream.of(likes).forEach(like -> command.add("--like=" + like));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            StringBuilder output = new StringBuilder();
            Thread.ofPlatform()
                    .daemon()
                    .start(() -> process.inputReader().lines().forEach(line -> {
                        System.out.println(line);
                        output.append(line).append('\n');
                    }))
                    .join();
            return new Result(process.waitFor(), output.toString());
        } finally {
            process.destroyForcibly();
        }
    }
}
