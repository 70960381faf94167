package dev.balsa.proto;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.balsa.testkit.ProductClasses;
import java.util.Map;
import java.util.Set;

@AnalyzeClasses(packages = "dev.balsa.proto", importOptions = ProductClasses.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule proto_depends_on_nothing_of_ours = classes()
            .that()
            .resideInAPackage("dev.balsa.proto..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("dev.balsa.proto..", "java..", "org.jspecify..", "com.google.protobuf..")
            .because("proto is what two processes must agree on: bytes in, bytes out");

    @ArchTest
    static final ArchRule protobuf_is_for_the_control_plane_only = noClasses()
            .that()
            .resideOutsideOfPackages("dev.balsa.proto.cluster", "dev.balsa.proto.control")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.google.protobuf..", "dev.balsa.proto.control");

    @ArchTest
    static final ArchRule packages_have_no_cycles =
            slices().matching("dev.balsa.proto.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule nothing_here_knows_a_clock_or_a_thread = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.lang\\.Thread|java\\.time\\.(Clock|Instant.*)"
                    + "|java\\.util\\.concurrent\\..*|java\\.util\\.Random")
            .orShould()
            .accessTargetWhere(target(nameMatching("now|systemDefault")))
            .because("the log's bytes must be the same on every replica");

    @ArchTest
    static final ArchRule code_that_replicas_call_has_no_hash_order = noClasses()
            .that()
            .resideInAnyPackage("dev.balsa.proto.acl", "dev.balsa.proto.command", "dev.balsa.proto.search")
            .and()
            .doNotHaveSimpleName("Functions") // It only looks up functions.
            .and()
            .doNotHaveSimpleName("TimeFormat") // It only looks up patterns.
            .and()
            .doNotHaveSimpleName("IndexInfo") // It sorts its Map.of.
            .and()
            .doNotHaveSimpleName("IndexDefinition") // It collects into a LinkedHashSet.
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(HashMap|HashSet|IdentityHashMap|WeakHashMap|SplittableRandom|Date)"
                    + "|java\\.util\\.stream\\.Collectors|java\\.security\\.SecureRandom")
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(System.class)))
                    .and(target(nameMatching("currentTimeMillis|nanoTime|identityHashCode|getenv|getProperty"))))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Math.class))).and(target(nameMatching("random"))))
            .orShould()
            .accessTargetWhere(target(nameMatching("randomUUID")))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Set.class))).and(target(nameMatching("of|copyOf"))))
            .orShould()
            .accessTargetWhere(target(owner(equivalentTo(Map.class))).and(target(nameMatching("of|copyOf|ofEntries"))))
            .because("a logged script checks permissions and searches: each replica must get the same answer");
}
