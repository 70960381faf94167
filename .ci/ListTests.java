import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Prints each test method in the given class directories: its class, its name, and whether it is nightly. */
final class ListTests {
    public static void main(String[] directories) {
        var request = LauncherDiscoveryRequestBuilder.request().filters(EngineFilter.includeEngines("junit-jupiter"));
        for (String directory : directories) {
            request.selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(directory))));
        }
        TestPlan plan = LauncherFactory.create().discover(request.build());
        for (TestIdentifier root : plan.getRoots()) {
            for (TestIdentifier test : plan.getDescendants(root)) {
                if (test.getSource().orElse(null) instanceof MethodSource method) {
                    System.out.println(method.getClassName() + " " + method.getMethodName() + " "
                            + test.getTags().contains(TestTag.create("nightly")));
                }
            }
        }
    }
}
