package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/*
 *     1  each group validates its part and returns the IDs after which it would read      BALSA XFROM
 *     2  each group reads its streams
 *     3  if all were empty, each group signals when it has entries after those IDs; then repeat
 */

/** XREAD and XREADGROUP with streams of several groups. Owned by an event loop. */
final class CrossGroupStreamRead extends GroupByGroup {
    /** The interval at which a blocked consumer rechecks that its consumer group exists, and its position. */
    private static final int LOOK_MILLIS = 1_000;

    private final StreamRead layout;
    private final boolean consumes;
    private final long untilNanos;
    private final List<byte[]> ids = new ArrayList<>();
    private final RespWriter streams = new RespWriter(256);
    private int served;

    CrossGroupStreamRead(Router router, Pending whole, Args args) {
        super(router, whole, args);
        layout = StreamRead.of(args);
        consumes = whole.entry().writes();
        untilNanos = AwaitedKeys.untilNanos(layout.blockMillis() / 1e3);
    }

    @Override
    void start() {
        if (layout.streams() == 0) {
            withoutWaiting(router.slots().groupOf(0), words(0, args.count()), this::answer);
        } else if (layout.hasFeed(args)) {
            router.fail(
                    whole,
                    "ERR a feed must be the only stream in the command: XREAD [COUNT n] [BLOCK ms] STREAMS key id");
        } else {
            if (consumes) {
                ids.clear();
            }
            findIds();
        }
    }

    private void findIds() {
        if (ids.size() == layout.streams()) {
            read(layout.keysAt());
            return;
        }
        Run run = run(layout.keysAt() + ids.size(), layout.idsAt());
        List<byte[]> question = InternalCommand.STREAM_IDS.words();
        question.addAll(part(run, false));
        send(run.group(), question, reply -> {
            boolean found = reply[0] != '-';
            if (found) {
                ids.addAll(ReplyBytes.bulks(reply, 0));
            }
            if (run.to() - run.from() == layout.streams()) {
                // All streams are in one group: route the command normally, with IDs that stay valid at the next
                // leader.
                whole.notExecuted(
                        new Refusal.Migrating(Slots.slot(args, run.from())), RequestBytes.request(part(run, found)));
            } else if (found) {
                findIds();
            } else {
                answer(reply);
            }
        });
    }

    /** Builds the command for a subset of its streams. */
    private List<byte[]> part(Run run, boolean withFoundIds) {
        List<byte[]> command = words(0, layout.keysAt());
        command.addAll(words(run.from(), run.to()));
        command.addAll(
                withFoundIds && !consumes
                        ? ids.subList(run.from() - layout.keysAt(), run.to() - layout.keysAt())
                        : words(run.from() + layout.streams(), run.to() + layout.streams()));
        return command;
    }

    private void read(int from) {
        Run run = run(from, layout.idsAt());
        withoutWaiting(run.group(), part(run, true), reply -> {
            boolean failed = reply[0] == '-';
            if (!failed && !ReplyBytes.isNil(reply, 0)) {
                served += (int) ReplyBytes.number(reply, 0);
                int at = ReplyBytes.lineEnd(reply, 0);
                streams.raw(reply, at, reply.length - at);
            }
            if (!failed && run.to() < layout.idsAt()) {
                read(run.to());
            } else if (failed ? consumes && served > 0 : served > 0) {
                answerWithStreams();
            } else if (failed || layout.blockMillis() < 0) {
                answer(reply);
            } else {
                awaitEntries();
            }
        });
    }

    /** Entries that were read but not consumed are discarded and read again. */
    @Override
    boolean answersWithTaken() {
        if (consumes && served > 0) {
            answerWithStreams();
            return true;
        }
        served = 0;
        streams.reset();
        return false;
    }

    private void answerWithStreams() {
        RespWriter out = new RespWriter(streams.length() + 16).protocol(whole.protocol());
        if (whole.protocol() == 2) {
            out.array(served);
        } else {
            out.map(served);
        }
        out.raw(streams.array(), 0, streams.length());
        whole.reply(out.array(), 0, out.length());
    }

    private void awaitEntries() {
        Map<Integer, List<byte[]>> questions = new TreeMap<>();
        IntStream.range(layout.keysAt(), layout.idsAt())
                .boxed()
                .collect(Collectors.groupingBy(this::groupAt))
                .forEach((group, keys) -> {
                    var words = RequestBytes.words("XREAD", "COUNT", 1, "BLOCK", consumes ? LOOK_MILLIS : 0, "STREAMS");
                    keys.forEach(at -> words.add(args.copy(at)));
                    keys.forEach(at -> words.add(ids.get(at - layout.keysAt())));
                    questions.put(group, words);
                });
        await(questions, untilNanos);
    }
}
