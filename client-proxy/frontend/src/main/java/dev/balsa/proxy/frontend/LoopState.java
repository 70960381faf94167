package dev.balsa.proxy.frontend;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.buffer.ReplyMemory;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.RunCommands;
import dev.balsa.proxy.task.PeriodicTask;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state shared by the connections of an event loop: buffers, the flush at the end of each
 * iteration, and counters. Owned by the event loop.
 */
public final class LoopState {
    private static final Logger log = LoggerFactory.getLogger(LoopState.class);
    private static final int SCRATCH_BYTES = 64 << 10;
    private static final int WRITER_KEPT_BYTES = 64 << 10;
    private static final int SWEEP_MILLIS = 500;
    /** Closing connections with less unread output would not help. */
    private static final int CUT_MIN_BYTES = 64 << 10;

    private final EventLoop loop;
    private final CrossGroupRouter plain;
    private final CrossGroupRouter cluster;
    private final LoopStats stats = new LoopStats();
    private final LoopStats linkStats = new LoopStats();
    private final KnownScripts scripts;
    private final ArrayList<LoopMember> connections = new ArrayList<>();
    private final Args args = new Args();
    private final Args runArgs = new Args();
    private final RunCommands.Builder runBuilder = new RunCommands.Builder();
    private final Runnable endOfTurn = this::endTurn;

    private byte[] scratch = new byte[SCRATCH_BYTES];
    private RespWriter writer = new RespWriter(1024);
    private ArrayList<LoopMember> dirty = new ArrayList<>();
    private ArrayList<LoopMember> ending = new ArrayList<>();
    private boolean turnScheduled;
    private long turnNanos;
    private long readNanos;

    LoopState(EventLoop loop, Frontend frontend) {
        this.loop = loop;
        this.plain = frontend.newRouter(Mode.PLAIN);
        this.cluster = frontend.newRouter(Mode.CLUSTER);
        this.scripts = new KnownScripts(frontend::scriptFlushes);
        var _ = PeriodicTask.start(loop, SWEEP_MILLIS, "client sweep", this::sweep);
    }

    public EventLoop loop() {
        return loop;
    }

    public Router router(Mode mode) {
        return crossGroup(mode).router();
    }

    public CrossGroupRouter crossGroup(Mode mode) {
        return mode == Mode.PLAIN ? plain : cluster;
    }

    /** The counters for the requests of a client. Those of links are kept apart, because they repeat others. */
    public LoopStats stats(Session session) {
        return session.isFrontend() ? linkStats : stats();
    }

    LoopStats linkStats() {
        return linkStats;
    }

    public LoopStats stats() {
        return stats;
    }

    public KnownScripts scripts() {
        return scripts;
    }

    /** Returns a shared array of at least {@code bytes}, valid only until the caller returns to the event loop. */
    public byte[] scratch(int bytes) {
        if (bytes > scratch.length) {
            scratch = new byte[bytes];
        }
        return scratch;
    }

    /** The arguments of the executing request. */
    public Args args() {
        return args;
    }

    /** Returns the shared builder of runs, which is empty. */
    public RunCommands.Builder runBuilder() {
        runBuilder.clear();
        return runBuilder;
    }

    /** The arguments of a request that may join a run. */
    public Args runArgs() {
        return runArgs;
    }

    /** Returns the shared writer, reset for one reply that the frontend produces itself. */
    public RespWriter writer(int protocol) {
        if (writer.array().length > WRITER_KEPT_BYTES) {
            writer = new RespWriter(1024);
        }
        writer.reset();
        return writer.protocol(protocol);
    }

    /** The start time of this iteration. One clock reading per iteration is precise enough for statistics. */
    public long turnNanos() {
        if (turnNanos == 0) {
            turnNanos = System.nanoTime();
            scheduleEnd();
        }
        return turnNanos;
    }

    /** Called when a connection starts to execute newly received commands. */
    public void commandsBegin() {
        readNanos = turnNanos == 0 ? turnNanos() : System.nanoTime();
    }

    /** The clock reading taken by {@link #commandsBegin}; 0 unless newly received commands are being executed. */
    public long readNanos() {
        return readNanos;
    }

    public void commandsEnd() {
        readNanos = 0;
    }

    /** The approximate start time of the executing command, which reuses the last clock reading if there is one. */
    public long commandBegins() {
        return readNanos == 0 ? System.nanoTime() : readNanos;
    }

    /** Returns the current time after a command executed synchronously, and uses it as the start of the next one. */
    public long commandEnds() {
        long now = System.nanoTime();
        readNanos = readNanos == 0 ? 0 : now;
        return now;
    }

    /** Schedules {@link LoopMember#endTurn} for the end of this event loop iteration. */
    public void dirty(LoopMember connection) {
        dirty.add(connection);
        scheduleEnd();
    }

    private void scheduleEnd() {
        if (!turnScheduled) {
            turnScheduled = true;
            loop.execute(endOfTurn);
        }
    }

    private void endTurn() {
        turnScheduled = false;
        turnNanos = 0;
        ArrayList<LoopMember> now = dirty;
        dirty = ending;
        ending = now;
        for (int i = 0; i < now.size(); i++) {
            LoopMember connection = now.get(i);
            try {
                connection.endTurn();
            } catch (RuntimeException | Error e) {
                // The other clients' replies must still be sent, even if Netty has no memory left for this one.
                log.error("closing client {} after an internal error", connection.peer(), e);
                connection.kill();
            }
        }
        now.clear();
    }

    public void opened(LoopMember connection) {
        connection.placeInLoop(connections.size());
        connections.add(connection);
    }

    public void closed(LoopMember connection) {
        LoopMember last = connections.removeLast();
        int place = connection.placeInLoop();
        if (place < connections.size()) {
            connections.set(place, last);
            last.placeInLoop(place);
        }
    }

    /** Closes connections, the one with the most unread output first, until the process is within its reply budget. */
    public void cutLargest(ReplyMemory memory) {
        while (memory.isExceeded()) {
            LoopMember largest = null;
            for (int i = 0; i < connections.size(); i++) {
                LoopMember connection = connections.get(i);
                if (largest == null || connection.unreadBytes() > largest.unreadBytes()) {
                    largest = connection;
                }
            }
            if (largest == null || largest.unreadBytes() < CUT_MIN_BYTES) {
                return;
            }
            largest.cut(memory.bytes() + " bytes of unread replies and read-ahead requests exceed the limit of this"
                    + " process, and this client has the most");
        }
    }

    /** Closes connections, the largest first, until the process is within {@code maxmemory-clients}. */
    public void evictLargest(ClientMemory memory) {
        while (memory.isExceeded()) {
            LoopMember largest = null;
            for (int i = 0; i < connections.size(); i++) {
                LoopMember connection = connections.get(i);
                boolean larger = largest == null || connection.bookedBytes() > largest.bookedBytes();
                if (larger && !connection.closed() && connection.mayBeEvicted()) {
                    largest = connection;
                }
            }
            if (largest == null) {
                return;
            }
            log.info(
                    "evicting client {}: clients use {} bytes, more than maxmemory-clients, and this one uses the most",
                    largest.peer(),
                    memory.bytes());
            stats.connectionsEvicted++;
            largest.evict();
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        for (int i = connections.size() - 1; i >= 0; i--) {
            connections.get(i).sweep(now);
        }
    }
}
