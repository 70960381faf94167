package dev.balsa.chaos.run;

import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.workload.Worker;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workload.Operation;
import dev.balsa.chaos.workload.Workloads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one workload, one thread each, and their history. After an indeterminate operation a client continues
 * under a new process number, as in Jepsen. Thread-safe.
 */
final class Clients {
    private static final long INSIST_MAX_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** A timeout fails a journey, so its clients wait longer than the proxy does for a leader. */
    private static final int JOURNEY_TIMEOUT_MILLIS = 15_000;

    private final Workloads.Row kind;
    private final Workload workload;
    private final TestCluster cluster;
    private final Plan plan;
    private final Recorder recorder;
    private final Lock gate;
    private final Random random;
    private final List<Worker> threads = new ArrayList<>();
    private final AtomicReferenceArray<@Nullable Client> connections;
    private volatile boolean stop;

    /** @param gate a shared lock, held during each operation */
    Clients(Workloads.Row kind, Workloads.Limits limits, TestCluster cluster, Plan plan, Recorder recorder, Lock gate) {
        this.gate = gate;
        this.kind = kind;
        this.workload = kind.make(limits);
        this.cluster = cluster;
        this.plan = plan;
        this.recorder = recorder;
        this.random = new Random(plan.seed() ^ kind.name().hashCode());
        this.connections = new AtomicReferenceArray<>(plan.clients());
    }

    Workloads.Row kind() {
        return kind;
    }

    Workload workload() {
        return workload;
    }

    Recorder recorder() {
        return recorder;
    }

    /** Runs the workload's setup operations, retrying each until it succeeds. */
    void first() throws InterruptedException {
        for (Operation operation : workload.first()) {
            insist(operation, false, INSIST_MAX_NANOS);
        }
    }

    void start() {
        for (int i = 0; i < plan.clients(); i++) {
            int number = i;
            threads.add(Worker.start(kind.name() + "-" + i, () -> work(number)));
        }
    }

    void stop() throws InterruptedException {
        stop = true;
        for (Worker thread : threads) {
            thread.join();
        }
    }

    /** Runs and records the workload's final operations, and returns the number that never succeeded. */
    int last() throws InterruptedException {
        long timeout = INSIST_MAX_NANOS;
        int failed = 0;
        for (Operation operation : workload.last()) {
            // After one operation has timed out, the remaining ones, possibly hundreds, are tried only once.
            timeout = insist(operation, true, timeout) ? INSIST_MAX_NANOS : 0;
            failed += timeout == 0 ? 1 : 0;
        }
        return failed;
    }

    void cut() {
        each(Client::cut);
    }

    /** Makes each client send part of its next command and then disconnect. */
    void cutWithinCommands() {
        each(Client::cutWithinCommand);
    }

    private void each(Consumer<Client> what) {
        for (int i = 0; i < connections.length(); i++) {
            Client client = connections.get(i);
            if (client != null) {
                what.accept(client);
            }
        }
    }

    // -- a client -----------------------------------------------------------------------------------------------------

    private void work(int number) {
        int process = number;
        Client client = null;
        int failures = 0;
        while (!stop) {
            long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / Math.min(plan.rate(), workload.rateMax());
            if (client == null) {
                client = connect(number);
                connections.set(number, client);
            }
            if (client != null) {
                Outcome outcome = runNext(client, number, process);
                if (outcome == Outcome.UNKNOWN) {
                    process += plan.clients();
                }
                if (!outcome.keepsConnection()) {
                    client.cut();
                    client = null;
                    failures++;
                }
            }
            // Backs off after a failure, by a varying time so that clients do not retry in step.
            long rest = next - System.nanoTime() + (client == null ? 20_000_000L * (1 + failures % 5) : 0);
            LockSupport.parkNanos(rest);
        }
        if (client != null) {
            client.cut();
        }
    }

    private enum Outcome {
        DONE,
        /** The operation failed as part of the workload, and the connection remains usable. */
        REJECTED,
        /** The operation failed, and the connection is unusable. */
        BROKEN,
        UNKNOWN;

        boolean keepsConnection() {
            return this == DONE || this == REJECTED;
        }

        Op.Type recorded() {
            return switch (this) {
                case DONE -> Op.Type.OK;
                case REJECTED, BROKEN -> Op.Type.FAIL;
                case UNKNOWN -> Op.Type.INFO;
            };
        }
    }

    private Outcome runNext(Client client, int number, int process) {
        gate.lock();
        try {
            Operation operation = next(number);
            recorder.invoke(process, operation.f(), operation.argument());
            Outcome outcome = run(client, operation, process);
            synchronized (random) {
                workload.onCompletion(operation, outcome.recorded());
            }
            return outcome;
        } finally {
            gate.unlock();
        }
    }

    private Outcome run(Client client, Operation operation, int process) {
        String f = operation.f();
        try {
            recorder.ok(process, f, operation.body().run(client));
            return Outcome.DONE;
        } catch (Refused refused) {
            recorder.fail(process, f, operation.argument(), refused.reason());
            // A transaction may be open.
            return refused.reason().isEmpty() ? Outcome.REJECTED : Outcome.BROKEN;
        } catch (IOException broken) {
            if (client.unsure()) {
                recorder.info(process, f, operation.argument(), String.valueOf(broken.getMessage()));
                return Outcome.UNKNOWN;
            }
            recorder.fail(process, f, operation.argument(), String.valueOf(broken.getMessage()));
            return Outcome.BROKEN;
        } catch (IllegalArgumentException | IndexOutOfBoundsException nonsense) {
            recorder.info(process, f, operation.argument(), "unexpected reply: " + nonsense);
            return Outcome.UNKNOWN;
        }
    }

    private Operation next(int number) {
        synchronized (random) {
            return workload.next(random, number);
        }
    }

    private @Nullable Client connect(int number) {
        try {
            return workload.readsOnly(number) && plan.travel() == null ? connectToReplica() : connect();
        } catch (IOException down) {
            return null;
        }
    }

    /**
     * Connects to a random node, or to a proxy one time in three if there is one. A journey always uses the proxy,
     * because it replaces every node.
     */
    private Client connect() throws IOException {
        List<ProxyProcess> proxies = cluster.proxies();
        if (!proxies.isEmpty() && (plan.travel() != null || randomInt(3) == 0)) {
            return Client.connect(
                    proxies.get(randomInt(proxies.size())).address(),
                    true,
                    Math.max(workload.timeoutMillis(), plan.travel() == null ? 0 : JOURNEY_TIMEOUT_MILLIS));
        }
        NodeProcess.Ports ports = anyNode();
        return Client.connect(new InetSocketAddress(ports.host(), ports.plain()), false, workload.timeoutMillis());
    }

    private @Nullable Client connectToReplica() throws IOException {
        NodeProcess.Ports ports = anyNode();
        Client reader =
                Client.connect(new InetSocketAddress(ports.host(), ports.cluster()), false, workload.timeoutMillis());
        try {
            reader.read("READONLY");
            return reader;
        } catch (IOException | Refused e) {
            reader.cut();
            return null;
        }
    }

    private NodeProcess.Ports anyNode() {
        return cluster.nodes().get(randomInt(cluster.nodes().size())).ports();
    }

    private int randomInt(int bound) {
        synchronized (random) {
            return random.nextInt(bound);
        }
    }

    /** @return whether the operation succeeded; it is tried at least once */
    private boolean insist(Operation operation, boolean recorded, long timeoutNanos) throws InterruptedException {
        int process = plan.clients() * 1_000_000;
        String error = "no node is reachable";
        long until = System.nanoTime() + timeoutNanos;
        do {
            Client client = connect(0);
            if (client != null) {
                try (client) {
                    if (recorded) {
                        recorder.invoke(process, operation.f(), operation.argument());
                        if (run(client, operation, process++) == Outcome.DONE) {
                            return true;
                        }
                    } else {
                        operation.body().run(client);
                        return true;
                    }
                } catch (IOException | Refused e) {
                    error = String.valueOf(e.getMessage());
                }
            }
            if (timeoutNanos > 0) {
                Thread.sleep(500);
            }
        } while (System.nanoTime() < until);
        if (!recorded) {
            throw new IllegalStateException(kind.name() + " setup failed: " + error);
        }
        return false;
    }
}
