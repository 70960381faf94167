package dev.balsa.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.balsa.proto.resp.RedisDouble;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.ProductClasses;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;

/** The allowed dependencies between packages, and the APIs that code running on every replica must not use. */
@AnalyzeClasses(packages = "dev.balsa.node", importOptions = ProductClasses.class)
class ArchitectureTest {
    /** The results of these methods of Math may differ between platforms. StrictMath has reproducible ones. */
    private static final String INEXACT_MATH =
            "random|a?(sin|cos|tan)h?|atan2|exp|expm1|log|log10|log1p|pow|cbrt|hypot";

    private static final String[] CONTROL_PLANE = {
        "..node.change..", "..node.cluster..", "..node.controller..", "..node.reshard..", "..node.status.."
    };

    private static final String HASH_ORDER_AND_THREADS =
            "java\\.util\\.(HashMap|HashSet|IdentityHashMap|WeakHashMap|Random|SplittableRandom|UUID|Date)"
                    + "|java\\.util\\.concurrent\\..*|java\\.time\\..*|java\\.util\\.stream\\.Collectors"
                    + "|java\\.lang\\.Thread";

    @ArchTest
    static final ArchRule the_engine_knows_only_the_jdk = classes()
            .that()
            .resideInAPackage("..node.engine..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("java..", "org.jspecify.annotations", "dev.balsa.node.engine..")
                    .or(equivalentTo(RedisDouble.class))
                    .or(equivalentTo(Slots.class)))
            .because("it is useful without a network;"
                    + " how a double is written and which slot a key has must be the same everywhere");

    @ArchTest
    static final ArchRule lua_knows_only_the_jdk = classes()
            .that()
            .resideInAPackage("..node.lua..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("java..", "org.jspecify.annotations", "dev.balsa.node.lua.."))
            .because("it is useful alone, and a script must reach nothing of ours");

    @ArchTest
    static final ArchRule memory_knows_no_keys = noClasses()
            .that()
            .resideInAPackage("..node.engine.memory..")
            .should()
            .dependOnClassesThat(resideInAPackage("dev.balsa..").and(not(resideInAPackage("..node.engine.memory.."))));

    @ArchTest
    static final ArchRule commands_know_the_engine_the_protocol_and_lua_only = noClasses()
            .that()
            .resideInAPackage("..node.command..")
            .should()
            .dependOnClassesThat(resideInAPackage("dev.balsa..")
                    .and(not(resideInAnyPackage(
                            "..node.command..",
                            "..node.state..",
                            "..node.engine..",
                            "..node.lua..",
                            "..node.type..",
                            "..node.search..",
                            "dev.balsa.proto.."))));

    @ArchTest
    static final ArchRule commands_know_no_network_and_no_replication = classes()
            .that()
            .resideInAPackage("..node.command..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("java..", "org.jspecify.annotations", "dev.balsa.."))
            .because("a command body is a function of entry and keyspace: no Netty, no JRaft, no logging");

    @ArchTest
    static final ArchRule apply_has_no_clock_and_no_chance = noClasses()
            .that()
            .resideInAnyPackage(
                    "..node.engine..", "..node.type..", "..node.state..", "..node.command..", "..node.lua..")
            .and()
            .doNotHaveSimpleName("VectorApi") // It chooses between implementations with the same results.
            .should()
            .accessTargetWhere(target(owner(equivalentTo(System.class)))
                    .and(target(nameMatching("currentTimeMillis|nanoTime|identityHashCode|getenv|getProperty"))))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Math.class))).and(target(nameMatching(INEXACT_MATH))))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Set.class))).and(target(nameMatching("of|copyOf"))))
            .orShould()
            .accessTargetWhere(
                    target(owner(equivalentTo(Map.class))).and(target(nameMatching("of|copyOf|ofEntries|entry"))))
            .because("every replica must compute the same state from the same entry");

    @ArchTest
    static final ArchRule apply_has_no_hash_order_and_no_threads = noClasses()
            .that()
            .resideInAnyPackage(
                    "..node.engine..", "..node.type..", "..node.state..", "..node.command..", "..node.lua..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(HASH_ORDER_AND_THREADS);

    @ArchTest
    static final ArchRule module_types_know_the_engine_and_two_deterministic_libraries_only = classes()
            .that()
            .resideInAPackage("..node.type..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "java..",
                            "org.jspecify.annotations",
                            "..node.type..",
                            "..node.engine..",
                            "ch.randelshofer.fastdoubleparser",
                            "com.google.re2j",
                            "jdk.incubator.vector",
                            "dev.balsa.proto.series")
                    .or(equivalentTo(Slots.class))
                    .and(not(resideInAPackage("java.util.regex"))))
            .because("the time and the stack of java.util.regex are unbounded");

    @ArchTest
    static final ArchRule search_has_no_clock_and_no_inexact_math = noClasses()
            .that()
            .resideInAPackage("..node.search..")
            .should()
            .accessTargetWhere(
                    target(owner(equivalentTo(System.class))).and(target(nameMatching("currentTimeMillis|nanoTime"))))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Math.class))).and(target(nameMatching(INEXACT_MATH))))
            .because("a script can store the result of a search");

    @ArchTest
    static final ArchRule search_has_no_hash_order = noClasses()
            .that()
            .resideInAPackage("..node.search..")
            .and()
            .doNotHaveSimpleName("Matcher") // It only looks up conditions and distances.
            .and()
            .doNotHaveSimpleName("Plan") // It sorts the nearest documents by distance and key.
            .and()
            .doNotHaveSimpleName("LongSearches") // It times the slices of searches outside the log.
            .should()
            .dependOnClassesThat()
            .haveNameMatching(HASH_ORDER_AND_THREADS)
            .because("a script can store the result of a search");

    @ArchTest
    static final ArchRule search_has_no_randomly_ordered_collections = noClasses()
            .that()
            .resideInAPackage("..node.search..")
            .and()
            .doNotHaveSimpleName("FieldParser") // It only looks up units.
            .and()
            .doNotHaveSimpleName("Index") // Partial.Counts.sum sorts the figures of FT.INFO.
            .should()
            .accessTargetWhere(target(owner(equivalentTo(Set.class).or(equivalentTo(Map.class))))
                    .and(target(nameMatching("of|copyOf|ofEntries"))))
            .because("the order of Set.of and Map.of differs between processes");

    @ArchTest
    static final ArchRule the_engine_has_no_streams = noClasses()
            .that()
            .resideInAPackage("..node.engine..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.util.stream..");

    @ArchTest
    static final ArchRule new_directories_are_synced = noClasses()
            .should()
            .callMethodWhere(target(owner(equivalentTo(Files.class))).and(target(nameMatching("createDirectories"))))
            .because("DiskSync.createDirectories also syncs each directory that gains an entry");

    @ArchTest
    static final ArchRule packages_form_no_cycles =
            slices().matching("dev.balsa.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule package_trees_form_no_cycles =
            slices().matching("dev.balsa.node.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule the_cluster_module_has_no_thread_and_no_clock = noClasses()
            .that()
            .resideInAnyPackage(CONTROL_PLANE)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.lang\\.Thread\\$.*|.*Executors?|io\\.netty\\..*")
            .orShould()
            .accessTargetWhere(target(nameMatching("currentTimeMillis|nanoTime|orTimeout|.*Async")))
            .orShould()
            .accessTargetWhere(
                    target(owner(equivalentTo(Thread.class))).and(not(target(nameMatching("currentThread|interrupt")))))
            .because("controllers get both from a Scheduler, so that they run in the simulation");

    /** This rule and the next list the exceptions, so that they also cover a new package. */
    @ArchTest
    static final ArchRule only_the_control_plane_computes_and_stores_cluster_state = noClasses()
            .that()
            .resideOutsideOfPackages(CONTROL_PLANE)
            .and()
            .resideOutsideOfPackages("..node.membership..", "..node.command..", "..node.state..", "..node.replica..")
            .and()
            .doNotHaveSimpleName("LedGroup") // It is the leader balancer's view of a replica.
            .should()
            .accessTargetWhere(member("Placement", "(?!missing).*")
                    .or(member("SlotSpread|PreferredLeaders", ".*"))
                    .or(member("ClusterSpec", "<init>|with.*|bootstrap|bootstrapped|canceled"))
                    .or(member("PlacementPolicy", "<init>|with|drain|lead|choose"))
                    .or(member("MetadataMessages|MetadataStore", "set.*|compareAndSet.*"))
                    .or(member("SlotMessages|ClusterClient", "request.*"))
                    .or(member("InternalCommand", "SET_SPEC|SET_MAP|RESTART_LEASE")))
            .because("all other code submits a Change to ClusterAdmin");

    @ArchTest
    static final ArchRule tools_cannot_count_a_quorum = noClasses()
            .that()
            .resideOutsideOfPackages(CONTROL_PLANE)
            .and()
            .resideOutsideOfPackages(
                    "dev.balsa.node",
                    "..node.bootstrap..",
                    "..node.health..",
                    "..node.membership..",
                    "..node.metrics..")
            .and()
            .doNotHaveSimpleName("StatusTable") // It prints the followers.
            .and()
            .doNotHaveSimpleName("ReplicaWait") // WAIT counts acknowledgements.
            .and()
            .doNotHaveSimpleName("Feeds") // It finds a replica to read.
            .and()
            .doNotHaveSimpleName("NodeCluster") // It finds the replicas to back up.
            .and()
            .doNotHaveSimpleName("BackupElection") // It reports a writer that is down.
            .should()
            .accessTargetWhere(member("ClusterMap.Group|ReplicaStatus", "members|followers?")
                    .or(member("ClusterReport", "fault")))
            .because("a rule about the members of a group belongs in ClusterAdmin");

    private static DescribedPredicate<JavaAccess<?>> member(String classes, String names) {
        return DescribedPredicate.describe(
                classes + "#" + names,
                access -> access.getTargetOwner().getName().matches(".*\\.(" + classes + ")")
                        && access.getName().matches(names));
    }
}
