package dev.balsa.proxy.command;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.ChannelName;
import java.util.List;

/**
 * PUBSUB and its subcommands. Thread-safe.
 *
 * @param whole whether the counts are those of the cluster; otherwise each other process counts as one subscriber
 */
public record PubSubStats(Broker broker, boolean whole) {
    private static final List<String> HELP = List.of(
            "PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
            "CHANNELS [<pattern>]",
            "    Return the currently active channels matching a <pattern> (default: '*').",
            "NUMPAT",
            "    Return number of subscriptions to patterns.",
            "NUMSUB [<channel> ...]",
            "    Return the number of subscribers for the specified channels, excluding",
            "    pattern subscriptions(default: no channels).",
            "SHARDCHANNELS [<pattern>]",
            "    Return the currently active shard level channels matching a <pattern> (default: '*').",
            "SHARDNUMSUB [<shardchannel> ...]",
            "    Return the number of subscribers for the specified shard level channel(s)",
            "HELP",
            "    Prints this help.");

    /** Writes the reply to a subcommand. */
    public void run(CommandEntry entry, Args args, RespWriter reply) {
        switch (entry.name()) {
            case "pubsub|channels" -> names(ChannelKind.CHANNEL, args, reply);
            case "pubsub|shardchannels" -> names(ChannelKind.SHARD, args, reply);
            case "pubsub|numsub" -> subscribers(ChannelKind.CHANNEL, args, reply);
            case "pubsub|shardnumsub" -> subscribers(ChannelKind.SHARD, args, reply);
            case "pubsub|numpat" ->
                reply.integer(broker.names(ChannelKind.PATTERN).size());
            case "pubsub|help" -> {
                reply.array(HELP.size());
                HELP.forEach(reply::simple);
            }
            default -> reply.error("ERR unknown subcommand '" + args.text(1) + "'. Try PUBSUB HELP.");
        }
    }

    private void names(ChannelKind kind, Args args, RespWriter reply) {
        if (args.count() > 3) {
            SessionCommands.tooMany("PUBSUB", args, reply);
            return;
        }
        ChannelName pattern = args.count() == 3 ? ChannelName.of(args, 2) : null;
        List<ChannelName> found = broker.names(kind).stream()
                .filter(name -> pattern == null || pattern.matches(name))
                .toList();
        reply.array(found.size());
        found.forEach(name -> reply.bulk(name.bytes()));
    }

    private void subscribers(ChannelKind kind, Args args, RespWriter reply) {
        reply.array(2L * (args.count() - 2));
        for (int i = 2; i < args.count(); i++) {
            reply.bulk(args, i);
            ChannelName name = ChannelName.of(args, i);
            reply.integer((long) broker.channels().subscribers(kind, name)
                    + broker.subscribers(kind, name)
                            .map(clients -> whole ? clients : Math.min(1, clients))
                            .sum());
        }
    }
}
