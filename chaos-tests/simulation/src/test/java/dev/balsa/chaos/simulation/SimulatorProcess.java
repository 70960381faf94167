package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code balsa simulate} in a child process, because the simulation needs JVM options of its own. */
final class SimulatorProcess {
    /** The optimizing compiler pays off only after some minutes, and only for the hottest methods. */
    static final List<String> SHORT = List.of("-XX:TieredStopAtLevel=1");

    static final List<String> LONG = List.of(
            "-XX:InlineSmallCode=600",
            "-XX:MaxInlineLevel=9",
            "-XX:LoopOptsCount=5",
            "-XX:-PartialPeelLoop",
            "-XX:Tier4InvocationThreshold=50000",
            "-XX:Tier4MinInvocationThreshold=6000",
            "-XX:Tier4CompileThreshold=150000",
            "-XX:Tier4BackEdgeThreshold=400000");

    private SimulatorProcess() {}

    record Result(int status, String output) {}

    /** Also prints the output, as it arrives. */
    static Result run(Class<?> main, List<String> compiler, String arguments, String... likes)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(SimulationLoader.JVM_OPTIONS);
        command.addAll(compiler);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter("-XX:+UseTransparentHugePages"::equals)
                .forEach(command::add);
        command.addAll(List.of(
                "-XX:ReservedCodeCacheSize=200m",
                "-XX:+UseSerialGC",
                "-XX:+UseCompactObjectHeaders",
                "-Xms1g",
                "-Xmx1500m",
                "-Xmn512m",
                "-XX:MetaspaceSize=256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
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
