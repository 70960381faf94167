package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Origin;
import dev.balsa.node.backup.origin.BufferSpace;
import dev.balsa.node.backup.origin.NodeOrigin;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.source.SourceAddress;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The options that specify the cluster to back up. */
final class BackupOrigin {
    @Mixin
    private final AnyNode cluster = new AnyNode();

    Origin origin() throws IOException {
        return originAt(cluster.endpoint().forFullCopy(), null);
    }

    /** Like {@link #origin}, for a caller that waits for a server that is down. */
    NodeOrigin originEvenIfDown(BufferSpace space, Consumer<String> notes) {
        try {
            return originAt(cluster.endpoint().forFullCopy(), space);
        } catch (IOException e) {
            notes.accept(String.valueOf(e.getMessage()));
            return originAt(cluster.endpoint(), space);
        }
    }

    private static NodeOrigin originAt(Endpoint at, @Nullable BufferSpace space) {
        return new NodeOrigin(SourceAddress.of(at), at.access(), space);
    }
}
