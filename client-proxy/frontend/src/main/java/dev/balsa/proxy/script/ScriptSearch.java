package dev.balsa.proxy.script;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.route.KnownScripts.What;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/*
 * EVAL stores its script only in the group that ran it, but EVALSHA may come with keys of any group. Before a frontend
 * sends a group its first EVALSHA of a script, it therefore runs these steps:
 *
 *     BALSA SCRIPT sha      to the group itself, which usually has the script
 *     BALSA SCRIPT sha      to all other groups, if it does not
 *     SCRIPT SHOW sha       to the first of them that has it
 *     BALSA KEEP script     to the group, which stores it like an evaluated script
 *
 * The SHA-1 determines the script's text, so any group can supply it. An unavailable group counts as not having the
 * script: the client gets NOSCRIPT instead of waiting for a group that it has not addressed. A concurrent SCRIPT FLUSH
 * may miss a script that is being copied.
 */

/** Ensures that a group has a script, if any group has it. Single use; owned by an event loop. */
final class ScriptSearch implements ReplySink {
    private enum Step {
        HERE,
        ELSEWHERE,
        FETCH,
        GIVE,
        DONE
    }

    private final Frontend frontend;
    private final LoopState loop;
    private final Router router;
    private final int target;
    private final String name;
    private final Consumer<What> done;
    private Step step = Step.HERE;
    private int awaited;
    private int source;

    /**
     * @param name the SHA-1 of a script, or the name of a function
     * @param done called with the script's resulting state in the group
     */
    ScriptSearch(Client client, int target, String name, Consumer<What> done) {
        this.frontend = client.frontend();
        this.loop = client.loop();
        this.router = loop.router(Mode.PLAIN);
        this.target = target;
        this.name = name;
        this.done = done;
    }

    void start() {
        send(target, InternalCommand.GET_SCRIPT.args(name));
    }

    /** Asks for the status of a function instead. Every group has all functions, so none is copied. */
    void startForFunction() {
        step = Step.GIVE;
        send(target, InternalCommand.GET_SCRIPT.args(ScriptRequests.FUNCTION, name));
    }

    private void elsewhere() {
        SlotMap slots = frontend.view().slots();
        step = Step.ELSEWHERE;
        awaited = slots.count() - 1;
        if (awaited <= 0) {
            end(What.NOTHING);
        }
        for (int i = 0; i < slots.count() && step == Step.ELSEWHERE; i++) {
            if (slots.group(i) != target) {
                send(slots.group(i), InternalCommand.GET_SCRIPT.args(name));
            }
        }
    }

    private void send(int group, Args args) {
        CommandEntry entry = frontend.commands().find(args);
        Backend backend = router.backendOf(group);
        if (entry == null || backend == null) {
            // This can happen temporarily with a node of an older release.
            answered(group, 0);
            return;
        }
        Pending part = new Pending(this, Sender.internal(loop.loop(), 0, 2, 0), entry);
        backend.submit(part.target(group, SlotMap.NONE), args);
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        pending.keepReply(bytes, offset, 0);
        if (bytes[offset] == ':') {
            String number = new String(bytes, offset + 1, length - 3, StandardCharsets.US_ASCII);
            answered(pending.group(), Integer.parseInt(number));
        } else if (step == Step.FETCH && bytes[offset] == '$') {
            step = Step.GIVE;
            byte[] text = Arrays.copyOfRange(bytes, ReplyBytes.lineEnd(bytes, offset), offset + length - 2);
            send(target, InternalCommand.PUT_SCRIPT.args(text));
        } else {
            answered(pending.group(), 0);
        }
    }

    @Override
    public void refused(Pending pending, Refusal refusal, Args args) {
        pending.keepUnknown();
        answered(pending.group(), 0);
    }

    @Override
    public void unknown(Pending pending, String reason) {
        pending.keepUnknown();
        answered(pending.group(), 0);
    }

    /** @param knows the flags in the reply to BALSA SCRIPT */
    private void answered(int group, int knows) {
        switch (step) {
            case HERE -> {
                if ((knows & ScriptRequests.REPLICATED) != 0) {
                    end(what(knows));
                } else if ((knows & ScriptRequests.CACHED) != 0) {
                    fetch(group);
                } else {
                    elsewhere();
                }
            }
            case ELSEWHERE -> {
                awaited--;
                if ((knows & ScriptRequests.CACHED) != 0) {
                    fetch(group);
                } else if (awaited == 0) {
                    end(What.NOTHING);
                }
            }
            case FETCH -> {
                if (group == source) {
                    end(What.NOTHING);
                }
            }
            case GIVE -> {
                if (group == target) {
                    end((knows & ScriptRequests.REPLICATED) != 0 ? what(knows) : What.NOTHING);
                }
            }
            case DONE -> {}
        }
    }

    private void fetch(int from) {
        step = Step.FETCH;
        source = from;
        send(from, Args.of("SCRIPT", "SHOW", name));
    }

    private static What what(int knows) {
        return What.of((knows & ScriptRequests.READ_ONLY) != 0, (knows & ScriptRequests.BUILDS_KEYS) != 0);
    }

    private void end(What what) {
        step = Step.DONE;
        done.accept(what);
    }
}
