package dev.balsa.chaos.run;

import dev.balsa.chaos.bug.PlantedBug;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.nemesis.Fault;
import dev.balsa.chaos.nemesis.Faults;
import dev.balsa.chaos.workload.Workloads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code balsa chaos} command. */
@Command(
        name = "balsa chaos",
        sortOptions = false,
        description = {
            "Starts a real cluster on this machine, runs clients against it while injecting faults, and checks that"
                    + " the history of their operations could have come from a single machine that never fails.",
            "",
            "Without --hosts, no other cluster is affected. As root, each node gets its own network namespace"
                    + " (10.77.0.1, ...), and partitions are real. Otherwise the nodes listen on 127.0.1.x, and"
                    + " network faults are skipped."
        },
        footer = {
            "",
            "The --out directory receives report.html (verdicts, throughput, latency, faults, timelines of anomalies),"
                    + " one history per workload in Jepsen's EDN format (for Knossos and Elle), verdicts.edn (the"
                    + " verdict of each history), and the nodes' logs.",
            "Exit status: 0 passed, 1 failed or undecided, 2 invalid arguments or another run in progress.",
            "",
            "A planted bug (--bug) verifies that the harness detects it:",
            "  stale-reads    reads do not confirm that their node is still the leader",
            "  lost-ack       a write of unknown outcome is answered with OK",
            "  double-apply   a write of unknown outcome is sent again, without its request id",
            "  forgets-void   an aborted transaction still commits; needs the fault txn-pause",
            "  ignores-locks  commands ignore slot locks",
            "  returns-early  slot locks are released before the commit",
            "  resumes-blind  session recovery reports that no write of a lost connection was executed",
            "  drops-changes  writes are missing from the change feed; needs --backup-points",
            "  early-commit   a commit does not wait for lease holders; needs --set 'read-consistency replica-lease'",
            "  stale-lease    a lease is not checked when a read arrives; needs a lease mode",
            "  stale-index    a search does not wait until the latest writes are indexed",
            "  no-fsync       nodes acknowledge writes before they are on disk; needs the fault power-all",
            "",
            "Examples:",
            "  balsa chaos                                               a minute of everything on five nodes",
            "  balsa chaos --time 1h --out /tmp/hour                     an hour",
            "  balsa chaos --nodes 3 --workload bank --faults kill-leader,partition",
            "  balsa chaos --nodes 3 --time 1h --workload commands,scripts,large --faults disk",
            "  balsa chaos --nodes 3 --time 20m --backup-points 10",
            "  balsa chaos --nodes 3 --time 20m --tier --faults tier,kill,snapshot,move-slots",
            "  balsa chaos --journey --nodes 3 --groups 3 --time 15m --workload register,append,queue,bank-groups",
            "  balsa chaos --workload register --faults pause --bug stale-reads",
            "  balsa chaos --workload set,register --faults power-all --bug no-fsync"
        })
public final class ChaosCommand implements Callable<Integer> {
    @Option(names = "--nodes", defaultValue = "5", paramLabel = "N", description = "Number of nodes (default 5).")
    private int nodes;

    @Option(
            names = "--groups",
            defaultValue = "2",
            paramLabel = "N",
            description = "Number of Raft groups (default 2).")
    private int groups;

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "HOST[:PORT[:CLUSTER-PORT]]",
            description = "Test these running nodes, node 1 first, instead of a local cluster (default ports 6379 and"
                    + " 6479). Deletes all their data with FLUSHALL.")
    private List<String> hosts = List.of();

    @Option(
            names = "--control",
            paramLabel = "PROGRAM",
            description = "With --hosts: the program that starts, stops and partitions nodes; see"
                    + " docs/development/chaos.md.")
    private @Nullable Path control;

    @Option(
            names = "--time",
            defaultValue = "60s",
            paramLabel = "TIME",
            description = "Duration of the run, such as 90s, 10m or 1h (default 60s).")
    @SuppressWarnings("NullAway.Init")
    private String time;

    @Option(
            names = "--workload",
            split = ",",
            defaultValue = "all",
            paramLabel = "NAME",
            description = "Workloads to run concurrently; see --list (default all).")
    @SuppressWarnings("NullAway.Init")
    private List<String> workloads;

    @Option(
            names = "--faults",
            split = ",",
            defaultValue = "all",
            paramLabel = "NAME",
            description = "Faults to inject in turn, sometimes two at a time; see --list (default all).")
    @SuppressWarnings("NullAway.Init")
    private List<String> faults;

    @Option(
            names = "--every-fault",
            description = "Continue past --time until each fault has been injected, and fail if one was not.")
    private boolean everyFault;

    @Option(
            names = "--backup-points",
            defaultValue = "0",
            paramLabel = "N",
            description = "Turn continuous backup on, and compare restores at N recovery points with the cluster. "
                    + "Clients pause for a few seconds at each point.")
    private int backupPoints;

    @Option(
            names = "--tier",
            description = "Run the nodes with the disk tier and a maxmemory of 16 MB, and add the workload 'filler',"
                    + " which exceeds it. With this option, 'all' includes the faults of the tier, and excludes the"
                    + " workload 'large', whose values cannot move.")
    private boolean tier;

    @Option(
            names = "--journey",
            description = "Instead of --faults, upgrade the cluster, add two nodes, double the groups, replace every"
                    + " node and shrink it again, while one node at a time is killed, paused or isolated. Clients use"
                    + " the proxy and must see no errors. Faults target slot migration steps for at most --time; the"
                    + " rest takes a few minutes.")
    private boolean journey;

    @Option(
            names = "--from",
            paramLabel = "LAUNCHER",
            description = "With --journey: the launcher of the release that the nodes start with.")
    private @Nullable Path from;

    @Option(
            names = "--clients",
            defaultValue = "5",
            paramLabel = "N",
            description = "Number of clients per workload (default 5).")
    private int clients;

    @Option(
            names = "--rate",
            defaultValue = "30",
            paramLabel = "N",
            description = "Maximum operations per second of each client (default 30).")
    private int rate;

    @Option(
            names = "--value-max",
            defaultValue = "16",
            paramLabel = "MEBIBYTES",
            description = "Maximum size of a value in the workload 'large', 1 to 64 (default 16).")
    private int mebibytesMax;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed. The same seed chooses the same operations and faults, but their timing still"
                    + " varies.")
    private @Nullable Long seed;

    @Option(names = "--out", paramLabel = "DIR", description = "Output directory (default chaos-<date>).")
    private @Nullable Path out;

    @Option(
            names = "--bug",
            defaultValue = "",
            paramLabel = "NAME",
            description = "Plant a bug in the nodes; see below.")
    @SuppressWarnings("NullAway.Init")
    private String bug;

    @Option(
            names = "--set",
            paramLabel = "'NAME VALUE'",
            description = "Add a directive to every node's configuration, such as 'election-timeout-millis 2000' on a"
                    + " busy machine.")
    private List<String> directives = List.of();

    @Option(names = "--json", description = "Print the verdicts as JSON instead of a table.")
    private boolean json;

    @Option(names = "--list", description = "List the workloads and faults.")
    private boolean list;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean unusedHelp;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    public static void main(String[] arguments) {
        CommandLine line = new CommandLine(new ChaosCommand());
        line.setUsageHelpWidth(110);
        line.setExecutionExceptionHandler((failure, command, _) -> {
            if (!(failure instanceof Namespaces.TakenException)) {
                throw failure;
            }
            command.getErr().println("balsa: " + failure.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
        System.exit(line.execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter print = spec.commandLine().getOut();
        if (list) {
            list(print);
            return 0;
        }
        Plan plan = plan();
        PrintWriter messages = json ? spec.commandLine().getErr() : print;
        messages.println(plan.command());
        messages.flush();
        long start = System.nanoTime();
        Result result = new Runner(plan, line -> {
                    messages.printf(Locale.ROOT, "%7.1f s  %s%n", (System.nanoTime() - start) / 1e9, line);
                    messages.flush();
                })
                .run();
        print.println(json ? json(result) : table(result));
        print.flush();
        return result.good() ? 0 : 1;
    }

    private void list(PrintWriter print) {
        print.println("Workloads:");
        for (String name : Workloads.names()) {
            print.printf("  %-20s %s%n", name, Workloads.named(name).promise());
        }
        print.println("Faults:");
        for (Fault fault : Faults.all()) {
            print.printf("  %-20s %s%n", fault.name(), fault.does());
        }
        print.flush();
    }

    private Plan plan() throws IOException {
        try {
            List<String> names = workloads.contains("all")
                    ? Workloads.names().stream()
                            .filter(name -> !tier || !name.equals("large"))
                            .toList()
                    : workloads;
            names.forEach(Workloads::named);
            List<Fault> chosen = journey ? List.of() : faults();
            bug = bug.equals("passes-loans") ? "ignores-locks" : bug; // The released name.
            if (!bug.isEmpty()) {
                var _ = PlantedBug.named(PlantedBug.Finder.CHAOS, bug);
            }
            if (mebibytesMax < 1 || mebibytesMax > 64) {
                throw new IllegalArgumentException("--value-max must be 1 to 64");
            }
            if (nodes < 1 || nodes > 9 || groups < 1 || groups > 16 || clients < 1 || rate < 1) {
                throw new IllegalArgumentException(
                        "--nodes must be 1 to 9, --groups 1 to 16, and --clients and --rate at least 1");
            }
            if (backupPoints < 0 || backupPoints > 0 && (journey || !hosts.isEmpty())) {
                throw new IllegalArgumentException("--backup-points needs a positive number, and cannot be combined "
                        + "with --journey or --hosts");
            }
            if (tier && (journey || !hosts.isEmpty())) {
                throw new IllegalArgumentException("--tier cannot be combined with --journey or --hosts");
            }
            String date = LocalDateTime.now(ZoneId.systemDefault())
                    .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
            return new Plan(
                    nodes,
                    groups,
                    seconds(),
                    names,
                    chosen,
                    everyFault,
                    backupPoints,
                    clients,
                    rate,
                    mebibytesMax,
                    seed == null ? System.nanoTime() & 0xffffffffL : seed,
                    bug,
                    out == null ? Path.of("chaos-" + date) : out,
                    directives,
                    tier,
                    travel(),
                    given());
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private List<Fault> faults() {
        List<Fault> named = Faults.named(faults);
        List<Fault> possible =
                named.stream().filter(fault -> tier || !fault.needsTier()).toList();
        if (possible.size() < named.size() && !faults.contains("all")) {
            throw new IllegalArgumentException("the faults of the disk tier require --tier");
        }
        return possible;
    }

    private Plan.@Nullable Travel travel() {
        if (journey ? nodes < 3 || !hosts.isEmpty() : from != null) {
            throw new IllegalArgumentException(
                    "--from requires --journey, and --journey requires at least three local nodes");
        }
        return journey ? new Plan.Travel(from == null ? null : from.toAbsolutePath()) : null;
    }

    private Plan.@Nullable Given given() {
        if (hosts.isEmpty() && control == null) {
            return null;
        }
        if (hosts.isEmpty() || control == null || !bug.isEmpty()) {
            throw new IllegalArgumentException(
                    "--hosts and --control require each other, and cannot be combined with --bug");
        }
        return new Plan.Given(hosts.stream().map(ChaosCommand::ports).toList(), control);
    }

    private static NodeProcess.Ports ports(String host) {
        String[] words = host.split(":", -1);
        if (words.length > 3 || words[0].isEmpty()) {
            throw new IllegalArgumentException("--hosts " + host + " is not of the form HOST[:PORT[:CLUSTER-PORT]]");
        }
        // The harness does not use the Raft port of remote nodes.
        return new NodeProcess.Ports(
                words[0],
                words.length > 1 ? Integer.parseInt(words[1]) : 6379,
                words.length > 2 ? Integer.parseInt(words[2]) : 6479,
                0);
    }

    private int seconds() {
        if (!time.matches("[1-9][0-9]{0,6}[smh]?")) {
            throw new IllegalArgumentException("--time " + time + " is not a duration such as 90s, 10m or 1h");
        }
        int number = Integer.parseInt(time.replaceAll("[smh]", ""));
        return time.endsWith("h") ? number * 3_600 : time.endsWith("m") ? number * 60 : number;
    }

    static String table(Result result) {
        StringBuilder text = new StringBuilder();
        for (Result.Part part : result.parts()) {
            text.append(String.format(
                    Locale.ROOT,
                    "%n%-13s %-9s %s%n%24s%s%s%n",
                    part.workload(),
                    part.verdict().outcome(),
                    part.verdict().summary(),
                    "",
                    part.service().valid() ? "" : "INVALID: ",
                    part.service().summary()));
            for (Verdict.Anomaly anomaly : Stream.of(part.verdict(), part.service())
                    .flatMap(verdict -> verdict.anomalies().stream())
                    .toList()) {
                text.append("    ")
                        .append(anomaly.name())
                        .append(": ")
                        .append(anomaly.explanation().replace("\n", "\n    "))
                        .append('\n');
            }
        }
        text.append("\nReplicas at the end: ").append(result.digests().isEmpty() ? "identical" : result.digests());
        for (Incident incident : result.incidents()) {
            text.append('\n')
                    .append(incident.title())
                    .append(": ")
                    .append(incident.evidence().replace("\n", "\n    "));
        }
        result.recoveryPoints().forEach(point -> text.append('\n').append(point));
        if (result.tier() != null) {
            text.append('\n').append(result.tier());
        }
        text.append("\nFaults injected: ").append(result.injected());
        if (!result.notInjected().isEmpty()) {
            text.append("\nFaults not injected: ").append(String.join(", ", result.notInjected()));
        }
        result.troubles()
                .forEach(error -> text.append("\nFault injection failed: ").append(error));
        return text.append("\nReport: ")
                .append(result.plan().out().resolve("report.html").toAbsolutePath())
                .append(
                        result.good()
                                ? "\nNo problems found."
                                : "\nFAILED. To repeat the run: "
                                        + result.plan().command())
                .toString();
    }

    private static String json(Result result) {
        StringBuilder text = new StringBuilder("{\"good\":")
                .append(result.good())
                .append(",\"seed\":")
                .append(result.plan().seed())
                .append(",\"command\":")
                .append(quoted(result.plan().command()))
                .append(",\"digests\":")
                .append(quoted(result.digests()))
                .append(",\"incidents\":[")
                .append(String.join(
                        ",",
                        result.incidents().stream()
                                .map(incident -> quoted(incident.title() + ": " + incident.evidence()))
                                .toList()))
                .append("],\"recovery_points\":[")
                .append(String.join(
                        ",",
                        result.recoveryPoints().stream()
                                .map(point -> "{\"time\":\"" + point.time() + "\",\"problem\":"
                                        + quoted(point.problem()) + "}")
                                .toList()))
                .append(']')
                .append(
                        result.tier() instanceof Result.TierUse(long moved, long read)
                                ? ",\"tier\":{\"moved\":" + moved + ",\"read\":" + read + "}"
                                : "")
                .append(",\"workloads\":[");
        String separator = "";
        for (Result.Part part : result.parts()) {
            text.append(separator)
                    .append(String.format(
                            Locale.ROOT,
                            "{\"name\":\"%s\",\"verdict\":\"%s\","
                                    + "\"recovered\":%b,\"ok\":%d,\"failed\":%d,\"unknown\":%d,"
                                    + "\"available\":%.4f,\"longest_gap_ms\":%d,\"recovery_ms\":%d,\"anomalies\":[",
                            part.workload(),
                            part.verdict().outcome(),
                            part.service().valid(),
                            part.figures().ok(),
                            part.figures().failed(),
                            part.figures().unknown(),
                            part.figures().share(),
                            part.figures().longestGapMillis(),
                            part.figures().recoveryMillis()));
            text.append(String.join(
                            ",",
                            part.verdict().anomalies().stream()
                                    .map(anomaly -> quoted(anomaly.name() + ": " + anomaly.explanation()))
                                    .toList()))
                    .append("]}");
            separator = ",";
        }
        return text.append("]}").toString();
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }
}
