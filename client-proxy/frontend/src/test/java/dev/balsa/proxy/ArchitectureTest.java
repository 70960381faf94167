package dev.balsa.proxy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.balsa.testkit.ProductClasses;

@AnalyzeClasses(packages = "dev.balsa.proxy", importOptions = ProductClasses.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule a_frontend_needs_proto_and_netty_only = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "jdk.net..",
                    "com.sun.management..",
                    "javax.crypto..",
                    "javax.naming..",
                    "javax.net.ssl..",
                    "javax.security.auth.x500..",
                    "org.jspecify..",
                    "org.slf4j..",
                    "io.netty..",
                    "org.bouncycastle..",
                    "dev.balsa.proto..",
                    "dev.balsa.proxy..")
            .because("a proxy knows nothing of raft or of the engine");

    @ArchTest
    static final ArchRule packages_have_no_cycles = slices().matching("dev.balsa.(**)")
            .should()
            .beFreeOfCycles()
            .because("a room is understood with those below it; the root package is one, too");

    @ArchTest
    static final ArchRule only_the_top_knows_links_to_nodes = noClasses()
            .that()
            .resideOutsideOfPackages("dev.balsa.proxy", "..proxy.upstream..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..proxy.upstream..")
            .because("a front serves local and remote groups alike, through Backend");

    @ArchTest
    static final ArchRule the_protocols_use_no_socket_and_no_clock = noClasses()
            .that()
            .resideInAnyPackage("..proxy.twophase..", "..proxy.recovery..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .because("they run in the simulation");
}
