package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * An external program that starts, stops and partitions nodes that are not local processes, such as containers or
 * machines reached by ssh. It is called with one of the following commands. Its exit status reports success, or for
 * {@code alive} whether the node is running.
 *
 * <pre>
 *   start N    stop N    kill N    pause N    resume N    alive N
 *   cut FROM TO            drop all packets from FROM to TO
 *   lose N PROBABILITY     drop packets from other nodes to node N with this probability
 *   slow N KILOBITS        limit the outgoing traffic of node N to this rate per second
 *   heal                   remove all network faults
 * </pre>
 *
 * Nodes are numbered from 1. Stateless and thread-safe.
 *
 * @param nodes the number of nodes
 */
public record ControlScript(Path program, int nodes) implements Network {
    /** @return whether the exit status was 0 */
    boolean ask(String... words) throws IOException {
        return Shell.end(command(words)).status() == 0;
    }

    /** @throws IOException with the program's output, if its exit status is not 0 */
    void invoke(String... words) throws IOException {
        Shell.run(command(words));
    }

    private String[] command(String... words) {
        return Stream.concat(Stream.of(program.toAbsolutePath().toString()), Stream.of(words))
                .toArray(String[]::new);
    }

    @Override
    public void cut(int from, int to) throws IOException {
        invoke("cut", Integer.toString(from), Integer.toString(to));
    }

    @Override
    public void lose(int number, double probability) throws IOException {
        invoke("lose", Integer.toString(number), Double.toString(probability));
    }

    @Override
    public void slow(int number, int kilobitsPerSecond) throws IOException {
        invoke("slow", Integer.toString(number), Integer.toString(kilobitsPerSecond));
    }

    @Override
    public void healAll() throws IOException {
        invoke("heal");
    }
}
