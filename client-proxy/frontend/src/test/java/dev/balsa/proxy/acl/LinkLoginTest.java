package dev.balsa.proxy.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proxy.TestCommands;
import dev.balsa.proxy.transport.LinkSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The matrix of docs/reference/access.md: configuration, history of the default user, origin and credentials. */
class LinkLoginTest {
    private final Users users = new Users(new CommandIndex(TestCommands.specs()));

    /** The last three columns list the secrets whose proofs are accepted; "none" is the empty secret. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # cluster-secret | requirepass | later change | from a client | in protected mode | from a member
            secret |     |                             | secret   | secret | secret
            secret | old |                             | secret   | secret | secret
            secret | old | requirepass new             | secret   | secret | secret
            secret | old | off                         | secret   | secret | secret
                   |     |                             | none     |        | none
                   |     | requirepass new             | new      | new    | none new
                   |     | on >new ~* &* +@all         |          |        | none
                   |     | off                         |          |        | none
                   |     | on nopass ~app:* +@all      |          |        | none
                   | old |                             | old      | old    | old
                   | old | requirepass new             | new      | new    | old new
                   | old | on >new ~* &* +@all         |          |        | old
                   | old | on >old >new ~* &* +@all    | old      | old    | old
                   | old | on >old ~* &* +@read        |          |        | old
                   | old | off >old ~* &* +@all        |          |        | old
            """)
    void a_link_needs_a_credential_that_has_all_rights_now(
            String secret,
            String requirepass,
            String change,
            String ofClient,
            String inProtectedMode,
            String ofMember) {
        start(Objects.requireNonNullElse(secret, ""), Objects.requireNonNullElse(requirepass, ""));
        if (change != null && change.startsWith("requirepass ")) {
            users.requirepass(change.split(" ", -1)[1]);
        } else if (change != null) {
            assertThat(users.configure(List.of(("default " + change).split(" ", -1))))
                    .isNull();
        }
        assertThat(accepted(false, false)).isEqualTo(Objects.requireNonNullElse(ofClient, ""));
        assertThat(accepted(false, users.defaultAccount().user().noPassword()))
                .isEqualTo(Objects.requireNonNullElse(inProtectedMode, ""));
        assertThat(accepted(true, false)).isEqualTo(ofMember);
        // A standalone server always reaches itself.
        assertThat(users.links().authenticate(LinkSecret.proof(users.links().standaloneSecret()), () -> false, false))
                .isNotNull();
    }

    private void start(String secret, String requirepass) {
        users.requirepass(requirepass);
        users.links().secret(secret.isEmpty() ? requirepass : secret, !secret.isEmpty());
    }

    private String accepted(boolean fromMember, boolean keptOut) {
        return String.join(
                " ",
                Stream.of("none", "old", "new", "secret", "wrong")
                        .filter(known -> users.links()
                                        .authenticate(
                                                LinkSecret.proof(known.equals("none") ? "" : known),
                                                () -> fromMember,
                                                keptOut)
                                != null)
                        .toList());
    }

    @Test
    void an_open_link_loses_its_account_with_the_password() {
        start("", "old");
        Account link = Objects.requireNonNull(users.links().authenticate(LinkSecret.proof("old"), () -> false, false));
        List<Account> changed = new ArrayList<>();
        users.onChange((account, _) -> changed.add(account));
        users.requirepass("new");
        assertThat(link.isDeleted()).isTrue();
        assertThat(changed).contains(link);
    }
}
