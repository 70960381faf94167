package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.client.Json;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.files.WholeFile;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa feed}: prints the change feed as JSON lines. */
@Command(
        name = "feed",
        description = "Print the change feed as JSON, one line per change, until stopped.",
        footer = {
            "",
            "All nodes must have feed-max-bytes set, for example to 64mb. Use --state to resume after a restart.",
            "",
            "Examples:",
            "  balsa feed --match 'cart:*' | while read -r change; do ...; done",
            "  balsa feed --addr 10.0.0.1:6379 --state feed.state >> changes.jsonl"
        })
public final class FeedCommand extends Subcommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int AGAIN_MILLIS = 500;
    /** The blocking timeout is short because the groups are polled in turn. */
    private static final String WAIT_MILLIS = "200";

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(names = "--match", defaultValue = "*", paramLabel = "PATTERN",
            description = "Print only changes whose key matches this pattern, as in KEYS.")
    @SuppressWarnings("NullAway.Init")
    private String pattern;

    @Option(names = "--state", paramLabel = "FILE",
            description = "File that stores the position in the feed; the next run resumes from it.")
    private @Nullable Path state;

    /** The last printed id of each feed, by the feed's key. */
    private final Map<String, String> read = new TreeMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path file = state;
        if (file != null && Files.exists(file)) {
            for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) {
                String[] words = line.split(" ", -1);
                if (words.length != 2) {
                    throw new UserError(file + " is not a feed state file: '" + line + "'");
                }
                read.put(words[0], words[1]);
            }
        }
        boolean reached = false;
        while (!Thread.currentThread().isInterrupted()) {
            try (RespClient client = RespClient.open(cluster.address(), cluster.access(), TIMEOUT_MILLIS)) {
                begin(client);
                reached = true;
                follow(client);
            } catch (IOException e) {
                if (!reached) {
                    throw e;
                }
                spec.commandLine().getErr().println("balsa: " + IoErrors.reason(e) + "; reconnecting");
            }
            Thread.sleep(AGAIN_MILLIS);
        }
        return 0;
    }

    private void begin(RespClient client) throws IOException {
        List<RespReply> feeds =
                ((RespReply.Array) good(client, InternalCommand.CONTAINER, InternalCommand.FEEDS.word())).items();
        for (int i = 0; i < feeds.size(); i += 2) {
            read.putIfAbsent(((RespReply.Bulk) feeds.get(i)).text(), ((RespReply.Bulk) feeds.get(i + 1)).text());
        }
    }

    private void follow(RespClient client) throws IOException {
        while (!Thread.currentThread().isInterrupted()) {
            for (String key : List.copyOf(read.keySet())) {
                RespReply reply = good(client, "XREAD", "COUNT", "1000", "BLOCK", WAIT_MILLIS, "STREAMS", key,
                        read.getOrDefault(key, "$"));
                if (reply instanceof RespReply.Array(var streams)) {
                    print(key, ((RespReply.Array) ((RespReply.Array) streams.getFirst()).items().get(1)).items());
                }
            }
        }
    }

    /** @throws IOException if the error is transient */
    private static RespReply good(RespClient client, String... words) throws IOException {
        try {
            return client.ask(words);
        } catch (UserError e) {
            ImportLink.refuse(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void print(String key, List<RespReply> changes) throws IOException {
        for (RespReply change : changes) {
            List<RespReply> parts = ((RespReply.Array) change).items();
            String id = ((RespReply.Bulk) parts.get(0)).text();
            List<RespReply> fields = ((RespReply.Array) parts.get(1)).items();
            List<byte[]> command = new ArrayList<>();
            for (int i = 5; i < fields.size(); i += 2) {
                command.add(((RespReply.Bulk) fields.get(i)).bytes());
            }
            byte[] name = command.size() > 1 ? command.get(1) : new byte[0];
            byte[] like = pattern.getBytes(StandardCharsets.UTF_8);
            if (Glob.matches(like, 0, like.length, name, 0, name.length)) {
                spec.commandLine().getOut().println(Json.line(Json.object("feed", key, "id", id,
                        "time", Instant.ofEpochMilli(number(fields.get(1))).toString(), "db", number(fields.get(3)),
                        "command", command.stream().map(FeedCommand::textOrBase64).toList())));
            }
            read.put(key, id);
        }
        spec.commandLine().getOut().flush();
        Path file = state;
        if (file != null) {
            WholeFile.write(file, read.entrySet().stream().map(one -> one.getKey() + " " + one.getValue()).toList());
        }
    }

    private static long number(RespReply field) {
        return Long.parseLong(((RespReply.Bulk) field).text());
    }

    private static Object textOrBase64(byte[] word) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(word)).toString();
        } catch (CharacterCodingException notUtf8) {
            return Json.object("base64", Base64.getEncoder().encodeToString(word));
        }
    }
}
