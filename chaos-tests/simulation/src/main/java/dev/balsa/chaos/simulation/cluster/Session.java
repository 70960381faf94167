package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.SimulatedLog;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A client's connection. A server that stays alive must answer every request, sooner or later. */
final class Session implements AutoCloseable {
    private static final int POLL_MILLIS = 1_000;
    private static final int ANSWER_SECONDS = 90;
    private static final int SHOWN_MAX = 200;

    private final Server server;
    private final SimulatedProcess process;
    private final RespClient client;
    private final SimulatedLog log;
    private final String name;

    Session(Server server, int port, SimulatedLog log, String name) throws IOException {
        this.server = server;
        this.log = log;
        this.name = name + "@" + server + ":" + port;
        client = new RespClient(server.machine().host(), port, POLL_MILLIS);
        process = Optional.ofNullable(server.process()).orElseThrow(() -> new IOException(server + " has died"));
    }

    /** Sends commands without waiting for their replies. */
    void send(List<List<String>> commands) throws IOException {
        if (log.isShown()) {
            commands.forEach(command -> log.trace(name + " > " + shown(command)));
        }
        client.send(commands.stream()
                .map(command -> command.stream()
                        .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                        .toArray(byte[][]::new))
                .toList());
    }

    /** Sends commands as a pipeline, and returns their replies. */
    List<RespReply> call(List<List<String>> commands) throws IOException {
        send(commands);
        List<RespReply> replies = new ArrayList<>();
        for (List<String> command : commands) {
            replies.add(receive(command));
        }
        return replies;
    }

    RespReply call(String... command) throws IOException {
        return call(List.of(List.of(command))).getFirst();
    }

    /** Returns the reply to the oldest unanswered command. */
    RespReply receive(List<String> command) throws IOException {
        RespReply reply = await(command);
        if (log.isShown()) {
            log.trace(name + " < " + shown(plain(reply)));
        }
        if (reply instanceof RespReply.Error(String line) && Answers.isInternal(line)) {
            throw new Violation(server + " replies to " + shown(command) + " with " + line);
        }
        return reply;
    }

    private RespReply await(List<String> command) throws IOException {
        for (int seconds = 0; seconds < ANSWER_SECONDS; seconds++) {
            try {
                RespReply reply = client.receive();
                if (!(reply instanceof RespReply.Push)) {
                    return reply;
                }
            } catch (SocketTimeoutException late) {
                if (!process.isAlive()) {
                    throw late;
                }
            }
        }
        throw new Violation(server + " has not answered within " + ANSWER_SECONDS + " s: " + shown(command));
    }

    /** Converts a reply to lists, strings and numbers, which can be compared. */
    static Object plain(RespReply reply) {
        return switch (reply) {
            case RespReply.Array(List<RespReply> items) ->
                items.stream().map(Session::plain).toList();
            case RespReply.SetOf(List<RespReply> items) -> plain(new RespReply.Array(items));
            case RespReply.Map(List<RespReply> items) -> plain(new RespReply.Array(items));
            case RespReply.Bulk(byte[] bytes) -> new String(bytes, StandardCharsets.ISO_8859_1);
            case RespReply.Simple(String text) -> text;
            case RespReply.Int(long value) -> value;
            case RespReply.Error(String line) -> "-" + line;
            default -> reply.toString();
        };
    }

    static String shown(Object value) {
        String text = value.toString().replaceAll("[\\r\\n]", " ");
        return text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + " ... (" + text.length() + ")" : text;
    }

    @Override
    public void close() {
        client.close();
    }
}
