package dev.balsa.node.cli.data;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connection of {@code balsa feed}, which moves to another node when a request fails. Used by one thread. */
final class FeedNodes implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final String first;
    private final ConnectOptions access;
    private final FeedGeneration generation;
    private final Consumer<String> warnings;
    private List<String> addresses;
    private String current;
    private @Nullable RespClient client;
    private boolean reached;

    /** Sends requests, and throws {@link UserError} for an error reply. */
    @FunctionalInterface
    interface Exchange<T> {
        T run(RespClient client) throws IOException;
    }

    FeedNodes(String address, ConnectOptions access, FeedGeneration generation, Consumer<String> warnings) {
        this.first = address;
        this.access = access;
        this.generation = generation;
        this.warnings = warnings;
        addresses = List.of(address);
        current = address;
    }

    /** Learns the addresses of the nodes. */
    void discover(RespClient connected) throws IOException {
        try {
            addresses = Stream.concat(
                            Stream.of(first, current),
                            StatusQuery.map(connected, current).nodes().stream()
                                    .filter(node -> node.port() != 0)
                                    .map(node -> node.host() + ":" + node.port()))
                    .distinct()
                    .toList();
        } catch (UserError refused) {
            if (!reached) {
                warnings.accept("only " + first + " will be used, because the other nodes are unknown: "
                        + refused.getMessage());
            }
        }
    }

    /**
     * Runs an exchange on the current node, or else on the first other node that succeeds.
     *
     * @return empty, after a warning, if a later attempt may succeed
     * @throws UserError if all reachable nodes refuse permanently
     * @throws IOException if no node has ever been reached
     */
    <T> Optional<T> call(Exchange<T> exchange) throws IOException {
        String problem = "";
        UserError permanent = null;
        boolean temporary = false;
        for (String address :
                Stream.concat(Stream.of(current), addresses.stream()).distinct().toList()) {
            try {
                T result = exchange.run(connect(address));
                reached = true;
                if (!problem.isEmpty()) {
                    warnings.accept(problem + "; continuing with " + address);
                }
                return Optional.of(result);
            } catch (FeedGeneration.Recovered e) {
                throw e;
            } catch (UserError refusal) {
                String line = String.valueOf(refusal.getMessage());
                temporary |= ImportLink.isTransient(line);
                permanent = permanent == null ? refusal : permanent;
                problem = problem.isEmpty() ? address + ": " + line : problem;
            } catch (IOException e) {
                close();
                if (!reached && addresses.size() == 1) {
                    throw e;
                }
                String reason = IoErrors.reason(e);
                if (problem.isEmpty()) {
                    problem = reason.contains(address) ? reason : address + ": " + reason;
                }
            }
        }
        if (permanent != null && !temporary) {
            throw permanent;
        }
        warnings.accept(problem + "; retrying");
        return Optional.empty();
    }

    private RespClient connect(String address) throws IOException {
        RespClient open = client;
        if (open == null || !address.equals(current)) {
            close();
            open = RespClient.open(address, access, TIMEOUT_MILLIS);
            try {
                generation.check(open, warnings);
            } catch (IOException | UserError e) {
                open.close();
                throw e;
            }
            client = open;
            current = address;
        }
        return open;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
