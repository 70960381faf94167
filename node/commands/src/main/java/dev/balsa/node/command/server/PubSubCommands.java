package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.PUBSUB;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Command;
import java.util.List;

/** The rows of the Pub/Sub commands, which the frontend serves. */
public final class PubSubCommands {
    private static final String SHARD_CHANNEL = "NOT_KEY";

    public static final List<Command> TABLE = table(
            elsewhere("subscribe", -2, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .syntax("channel...")
                    .doc("2.0.0", "O(N), N = channels", "Subscribes to channels."),
            elsewhere("unsubscribe", -1, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .syntax("[channel...]")
                    .doc("2.0.0", "O(N), N = channels", "Unsubscribes from the given channels, or from all channels."),
            elsewhere("psubscribe", -2, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .syntax("pattern=(pattern)...")
                    .doc("2.0.0", "O(N), N = patterns", "Subscribes to the channels that match patterns."),
            elsewhere("punsubscribe", -1, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .syntax("[pattern...]")
                    .doc("2.0.0", "O(N), N = patterns", "Unsubscribes from the given patterns, or from all patterns."),
            elsewhere("publish", 3, PUBSUB, LOADING, STALE, FAST)
                    .of("pubsub")
                    .syntax("channel message")
                    .doc(
                            "2.0.0",
                            "O(N+M), N = subscribers, M = patterns",
                            "Publishes a message to the subscribers of a channel on all nodes."),
            elsewhere("ssubscribe", -2, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .keys(SHARD_CHANNEL, 1, -1, 1)
                    .syntax("shardchannel...")
                    .doc("7.0.0", "O(N), N = channels", "Subscribes to shard channels."),
            elsewhere("sunsubscribe", -1, PUBSUB, NOSCRIPT, LOADING, STALE)
                    .of("pubsub")
                    .keys(SHARD_CHANNEL, 1, -1, 1)
                    .syntax("[shardchannel...]")
                    .doc("7.0.0", "O(N), N = channels", "Unsubscribes from shard channels."),
            elsewhere("spublish", 3, PUBSUB, LOADING, STALE, FAST)
                    .of("pubsub")
                    .key(SHARD_CHANNEL, 1)
                    .syntax("shardchannel message")
                    .doc(
                            "7.0.0",
                            "O(N), N = subscribers",
                            "Publishes a message to the subscribers of a shard channel."),
            container("pubsub", -2)
                    .of("pubsub")
                    .doc("2.8.0", "depends on the subcommand", "Inspects the subscriptions of the cluster.")
                    .subs(
                            elsewhere("channels", -2, PUBSUB, LOADING, STALE)
                                    .of("pubsub")
                                    .syntax("[pattern]")
                                    .doc("2.8.0", "O(N), N = channels", "Lists the channels that have subscribers."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("pubsub")
                                    .doc("6.2.0", "O(1)", "Lists the subcommands."),
                            elsewhere("numpat", 2, PUBSUB, LOADING, STALE)
                                    .of("pubsub")
                                    .doc("2.8.0", "O(1)", "Returns the number of patterns that have subscribers."),
                            elsewhere("numsub", -2, PUBSUB, LOADING, STALE)
                                    .of("pubsub")
                                    .syntax("[channel...]")
                                    .doc(
                                            "2.8.0",
                                            "O(N), N = channels",
                                            "Returns the number of subscribers of channels."),
                            elsewhere("shardchannels", -2, PUBSUB, LOADING, STALE)
                                    .of("pubsub")
                                    .syntax("[pattern]")
                                    .doc(
                                            "7.0.0",
                                            "O(N), N = channels",
                                            "Lists the shard channels that have subscribers."),
                            elsewhere("shardnumsub", -2, PUBSUB, LOADING, STALE)
                                    .of("pubsub")
                                    .syntax("[shardchannel...]")
                                    .doc(
                                            "7.0.0",
                                            "O(N), N = channels",
                                            "Returns the number of subscribers of shard channels.")));

    private PubSubCommands() {}
}
