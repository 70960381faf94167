package dev.balsa.proto.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.internal.SessionMessages.Recovered;
import dev.balsa.proto.internal.SessionMessages.Verb;
import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.internal.TransactionMessages.Scope;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The bytes of each internal message, as commit 76dff068 sends them. A difference breaks rolling upgrades. */
class InternalMessagesTest {
    private static final byte[] KEY = {'k'};
    private static final Set<InternalCommand> ADDED_LATER = Set.of(
            InternalCommand.CHANGE,
            InternalCommand.CONFIG,
            InternalCommand.PEER,
            InternalCommand.SET_CONFIG,
            InternalCommand.SET_DATABASE_USERS,
            InternalCommand.IDENTIFY,
            InternalCommand.ARCHIVE,
            InternalCommand.WITNESS,
            InternalCommand.HEALTH,
            InternalCommand.HOT_KEYS,
            InternalCommand.RECOVER,
            InternalCommand.REJOIN,
            InternalCommand.REWIND,
            InternalCommand.ACKED,
            InternalCommand.SEARCH,
            InternalCommand.SERIES,
            InternalCommand.GENERATION,
            InternalCommand.EXTRA_WAIT,
            InternalCommand.GET_INDEXES,
            InternalCommand.SET_INDEXES,
            InternalCommand.AS_INDEX_USER,
            InternalCommand.AS_INDEX_USER_READ,
            InternalCommand.BRANCH_PREPARE,
            InternalCommand.BRANCH_PREPARE_FREE,
            InternalCommand.BRANCH_COMMIT,
            InternalCommand.BRANCH_COMMIT_FREE);

    private static String text(List<byte[]> words) {
        return String.join(
                " ",
                words.stream()
                        .map(word -> new String(word, StandardCharsets.ISO_8859_1))
                        .toList());
    }

    private static String text(RespWriter reply) {
        return new String(reply.copy(), StandardCharsets.ISO_8859_1).replace("\r\n", " ");
    }

    @Test
    void every_subcommand_has_its_released_name() {
        assertThat(String.join(
                        " ",
                        Arrays.stream(InternalCommand.values())
                                .filter(command -> !ADDED_LATER.contains(command))
                                .map(command -> command.name().equals(command.word())
                                        ? command.word()
                                        : command.name() + "=" + command.word())
                                .toList()))
                .isEqualTo("AT BACKUP BACKUPS DIGEST EVENTS FEEDS HELP HISTORY KEYS LEVEL MAP SLOW STATUS GROUP FROM"
                        + " AS_USER=AS AS_USER_READ=ASREAD WITHOUT_MEMORY=FULL EXEC EXEC_FREE=EXECFREE"
                        + " EXEC_READ=EXECREAD WATCH UNWATCH GET_SCRIPT=SCRIPT PUT_SCRIPT=KEEP TRACK AWAIT"
                        + " STREAM_IDS=XFROM TXN_PREPARE=LEND TXN_READ=PEEK TXN_COMMIT=SETTLE"
                        + " TXN_COMMIT_FREE=SETTLEFREE TXN_RELEASE=RETURN TXN_OUTCOME=OUTCOME TXN_FORGET=SETTLED"
                        + " SESSION=SENDER SET_MAP=SETMAP SET_SPEC=SETGROUPS USERS GET_USERS=GETUSERS"
                        + " SET_USERS=SETUSERS RESTART_LEASE=LEASE LEADERS=LEADS HEAT SLOTS SLOT_IMPORT=SLOTIN"
                        + " SLOT_RUN=SLOTRUN OWNED_SLOTS=HELD FOLLOW APPLY PAUSE_WRITES=HOLD EVICT UNBLOCK RECHECK"
                        + " VERDICT PART RUN_PARTS=RUN");
    }

    @ParameterizedTest
    @EnumSource(InternalCommand.class)
    void a_message_is_its_name_and_its_arguments(InternalCommand command) {
        Args message = command.args(7, "é", List.of(KEY, -1L));
        assertThat(new String(
                                message.array(),
                                message.start(),
                                message.end() - message.start(),
                                StandardCharsets.ISO_8859_1)
                        .replace("\r\n", " "))
                .isEqualTo("*6 $5 BALSA $" + command.word().length() + " " + command.word() + " $1 7 $1 é $1 k $2 -1 ");
        assertThat(command.is(message)).isTrue();
        assertThat(InternalCommand.named(command.fullName())).isEqualTo(command);
    }

    @Test
    void prepare() {
        Prepare prepare = new Prepare(9, 2, 1024, 1000, Scope.NAMES);
        List<byte[]> words = prepare.encode(RequestBytes.words(1, 0, "w", 5), List.of(KEY));
        assertThat(text(words)).isEqualTo("BALSA LEND 9 2 1024 1000 NAMES 1 0 w 5 k");
        assertThat(Prepare.decode(RequestBytes.request(words))).isEqualTo(prepare);
        assertThat(Prepare.firstKey(RequestBytes.request(words))).isEqualTo(11);
    }

    @Test
    void commit() {
        SortedMap<Integer, Set<byte[]>> keys = new TreeMap<>(Map.of(1, Collections.singleton(KEY)));
        List<byte[]> values = RequestBytes.words(0, KEY, 77, "dump");
        List<byte[]> command = RequestBytes.words("DEL", KEY);
        assertThat(text(new CommitRequest.Header(9, 500, 3, 64, false, true).encode(keys, values, command)))
                .isEqualTo("BALSA SETTLEFREE 9 500 3 1 1 64 1 1 k 0 k 77 dump DEL k");
        List<byte[]> words = new CommitRequest.Header(9, 500, 2, 64, true, false).encode(keys, values, command);
        assertThat(text(words)).isEqualTo("BALSA SETTLE 9 500 2 1 1 64 - 1 k 0 k 77 dump DEL k");
        assertThat(text(RequestBytes.words(
                        CommitRequest.of(RequestBytes.request(words), 16).command())))
                .isEqualTo("DEL k");
    }

    @Test
    void changes_and_release() {
        RespWriter reply = new RespWriter(64);
        Change.encode(List.of(new Change(1, 0, KEY, 77, KEY), new Change(2, 3, KEY, 0, new byte[0])), reply);
        assertThat(text(reply)).isEqualTo("*10 $1 1 $1 0 $1 k $2 77 $1 k $1 2 $1 3 $1 k $1 0 $0  ");
        List<Change> changes = Change.decode(ReplyBytes.bulks(reply.copy(), 0));
        assertThat(text(TransactionMessages.release(9, 1, changes))).isEqualTo("BALSA RETURN 9 0 k 77 k");
        assertThat(text(InternalCommand.TXN_FORGET.words(TransactionMessages.KEEP_REPLY, 9)))
                .isEqualTo("BALSA SETTLED UNHEARD 9");
    }

    @Test
    void sessions() {
        assertThat(Arrays.stream(Verb.values()).map(verb -> text(verb.encode(5, 2))))
                .containsExactly(
                        "BALSA SENDER OPEN 5 2",
                        "BALSA SENDER OPENONE 5 2",
                        "BALSA SENDER HEARD 5 2",
                        "BALSA SENDER RESUME 5 2");
        RespWriter reply = new RespWriter(64);
        new Recovered(1, new TreeMap<>(Map.of(2L, Optional.of(KEY), 3L, Optional.empty()))).encode(reply);
        assertThat(text(reply)).isEqualTo("*5 :1 :2 $1 k :3 $-1 ");
        RespWriter again = new RespWriter(64);
        Objects.requireNonNull(Recovered.decode(reply.copy())).encode(again);
        assertThat(text(again)).isEqualTo(text(reply));
    }

    @Test
    void errors() {
        assertThat(Arrays.stream(ErrorCode.values()).map(ErrorCode::line))
                .containsExactly(
                        "NOLOAN",
                        "NOBRANCH",
                        "UNDECLARED",
                        "TOOLARGE",
                        "VOID",
                        "LOST",
                        "LOST the reply",
                        "UNKNOWN The command may or may not take effect",
                        "ERR unknown subcommand",
                        "ERR wrong number of arguments",
                        "ERR the upgrade is not finalized",
                        "ERR slots have moved",
                        "ERR the group does not follow that",
                        "TRYAGAIN");
        assertThat(ErrorCode.migratingSlot("TRYAGAIN slot 12 is moving to another group"))
                .isEqualTo(12);
        assertThat(ErrorCode.slotMigrating(12)).isEqualTo("TRYAGAIN slot 12 is moving to another group");
        assertThat(ErrorCode.migratingSlot("TRYAGAIN later")).isEqualTo(-1);
    }
}
