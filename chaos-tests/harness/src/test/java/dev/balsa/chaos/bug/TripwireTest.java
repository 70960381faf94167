package dev.balsa.chaos.bug;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A tripwire names its method in a string, and would never fire after a rename. */
class TripwireTest {
    @ParameterizedTest
    @EnumSource(Tripwire.Step.class)
    void the_product_has_the_method(Tripwire.Step step) throws ClassNotFoundException {
        assertThat(Class.forName(step.type.replace('/', '.')).getDeclaredMethods())
                .extracting(Method::getName)
                .contains(step.method);
    }
}
