package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Keys;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.Split.Merge;
import java.util.ArrayList;
import java.util.List;

/** Splits MGET, MSET, DEL, UNLINK, EXISTS, TOUCH, JSON.MGET and TS.MADD by group. Owned by an event loop. */
final class MultiKeySplitter {
    private final Keys keys;

    MultiKeySplitter(Keys keys) {
        this.keys = keys;
    }

    /**
     * Returns the error, without its leading minus, for a request that {@link #split} cannot handle; otherwise empty.
     */
    String problem(CommandEntry entry, Args args) {
        return (args.count() - 1) % entry.spec().keyStep() != 0
                ? "ERR wrong number of arguments for '" + entry.name() + "' command"
                : "";
    }

    /** Returns the parts in the order of their first keys. Keys of unassigned slots also get a part. */
    Split split(CommandEntry entry, Args args, SlotMap slots) {
        keys.find(entry.spec(), args);
        int[] partOfKey = new int[keys.count()];
        int[] groups = new int[Math.min(partOfKey.length, slots.count() + 1)];
        List<Args> requests = new ArrayList<>(groups.length);
        for (int i = 0; i < partOfKey.length; i++) {
            int position = keys.get(i);
            int group = slots.groupOf(Slots.slot(args, position));
            int part = 0;
            while (part < requests.size() && groups[part] != group) {
                part++;
            }
            if (part == requests.size()) {
                groups[part] = group;
                requests.add(begun(args));
            }
            partOfKey[i] = part;
            Args request = requests.get(part);
            for (int at = position; at < position + entry.spec().keyStep(); at++) {
                request.add(args.offset(at), args.length(at));
            }
        }
        // Each part gets the arguments that follow the keys.
        for (int i = args.count() + entry.spec().lastKey() + 1; i < args.count(); i++) {
            for (Args request : requests) {
                request.add(args.offset(i), args.length(i));
            }
        }
        return new Split(merge(entry), groups, requests, partOfKey);
    }

    /** Starts a request that shares the original's bytes and so far contains only the command name. */
    private static Args begun(Args args) {
        Args request = new Args();
        request.reset(args.array());
        request.add(args.offset(0), args.length(0));
        return request;
    }

    private static Merge merge(CommandEntry entry) {
        return switch (entry.spec().tip("response_policy")) {
            case "agg_sum" -> Merge.SUM;
            case "all_succeeded" -> Merge.OK;
            default -> Merge.VALUES;
        };
    }
}
