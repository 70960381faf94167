package dev.balsa.node.system.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the ACL rules for databases with those of Valkey. */
@Integration
class DatabaseRulesTest {
    private static final String SESSION = """
            ACL SETUSER u on nopass +@all ~* &* db=2,1
            ACL GETUSER u
            ACL SETUSER u DB=4,3,3 (db=5 +get ~a) (+ping)
            ACL GETUSER u
            ACL SETUSER v db=
            ACL SETUSER v db=1,
            ACL SETUSER v db=a
            ACL SETUSER v db=-1
            ACL SETUSER v db=2147483648
            ACL SETUSER v db=01,2147483647
            ACL GETUSER v
            ACL SETUSER v resetdbs
            ACL GETUSER v
            ACL DRYRUN u GET a
            ACL SETUSER u clearselectors -append
            ACL DRYRUN u GET a
            ACL DRYRUN u SELECT 0
            ACL DRYRUN u SELECT 3
            AUTH u any
            PING
            GET a
            APPEND a 1
            DBSIZE
            WATCH a
            PUBLISH a b
            EVAL return(1) 0
            MULTI
            SELECT 3
            SET a 1
            EXEC
            MULTI
            SELECT 0
            EXEC
            APPEND a 1
            EVAL return(redis.pcall('SELECT',0)) 0
            EVAL return(redis.pcall('SELECT',4)) 0
            EVAL return(redis.acl_check_cmd('SELECT','0')) 0
            MOVE a 0
            MOVE a x
            COPY a b DB 0
            COPY a b DB 4
            SWAPDB 3 0
            SWAPDB 3 4
            FLUSHALL
            FLUSHDB
            SELECT x
            """;

    @Test
    void a_session_gets_the_replies_of_valkey(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("node")));
        try (RedisServer valkey = RedisServer.start(Reference.VALKEY_9_1, directory);
                RawClient theirs = RawClient.connect(valkey.port());
                RawClient ours = RawClient.connect(node.port())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> ours.call("DBSIZE"), ":0"::equals);
            for (String request : SESSION.lines().toList()) {
                assertThat(ours.call(request)).as(request).isEqualTo(theirs.call(request));
            }
        } finally {
            node.stop();
        }
    }
}
