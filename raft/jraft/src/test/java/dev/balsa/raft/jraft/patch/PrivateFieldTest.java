package dev.balsa.raft.jraft.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PrivateFieldTest {
    @ParameterizedTest
    @EnumSource(PrivateField.class)
    void the_pinned_libraries_have_the_field(PrivateField member) throws ReflectiveOperationException {
        assertThat(member.field().trySetAccessible()).isTrue();
    }

    @Test
    void the_pinned_jraft_has_the_method_that_appends_entries() {
        assertThatCode(() -> Class.forName(DirectAppend.class.getName())).doesNotThrowAnyException();
    }
}
