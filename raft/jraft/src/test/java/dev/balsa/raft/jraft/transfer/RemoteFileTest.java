package dev.balsa.raft.jraft.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RemoteFileTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Random random = new Random(Seed.of(RemoteFileTest.class));
    private final byte[] file = new byte[(RemoteFile.WINDOW + 8) * RemoteFile.CHUNK_BYTES + 17];
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private CompletableFuture<GetFileResponse> reply(long offset, int count) {
        return CompletableFuture.completedFuture(GetFileResponse.newBuilder()
                .setEof(offset + count == file.length)
                .setData(ByteString.copyFrom(file, (int) offset, count))
                .build());
    }

    private static CompletableFuture<GetFileResponse> failure(RaftError error) {
        return CompletableFuture.failedFuture(new RemoteFile.TransferException(new Status(error, "planted")));
    }

    @Test
    void a_whole_window_is_requested_before_the_first_chunk_is_written() throws Exception {
        List<Long> requested = new ArrayList<>();
        List<Integer> requestsAtWrite = new ArrayList<>();
        new RemoteFile(
                        (_, offset, count) -> {
                            requested.add(offset);
                            return reply(offset, count);
                        },
                        LONG,
                        () -> false)
                .read("dump.rdb", 0, file.length, _ -> requestsAtWrite.add(requested.size()));
        assertThat(requestsAtWrite).startsWith(RemoteFile.WINDOW, RemoteFile.WINDOW + 1);
    }

    @Test
    void a_resumed_transfer_survives_short_reads_and_transient_failures() throws Exception {
        random.nextBytes(file);
        new RemoteFile(
                        (_, offset, count) -> switch (random.nextInt(8)) {
                            case 0 -> failure(random.nextBoolean() ? RaftError.EAGAIN : RaftError.EINTERNAL);
                            case 1, 2 -> reply(offset, 1 + random.nextInt(count));
                            default -> reply(offset, count);
                        },
                        LONG,
                        () -> false)
                .read("dump.rdb", 1_000, file.length, bytes -> bytes.writeTo(received));
        assertThat(Arrays.mismatch(received.toByteArray(), Arrays.copyOfRange(file, 1_000, file.length)))
                .isEqualTo(-1);
    }

    @Test
    void a_stall_a_cancellation_and_a_closed_snapshot_end_the_transfer() {
        RemoteFile.Source silent = (_, _, _) -> new CompletableFuture<>();
        assertThatThrownBy(() -> new RemoteFile(silent, Duration.ofMillis(1), () -> false).readAll("manifest"))
                .hasMessageContaining("no progress");
        assertThatThrownBy(() -> new RemoteFile(silent, LONG, () -> true).readAll("manifest"))
                .hasMessage("cancelled");
        assertThatThrownBy(() ->
                        new RemoteFile((_, _, _) -> failure(RaftError.ENOENT), LONG, () -> false).readAll("manifest"))
                .hasMessageContaining("planted");
    }
}
