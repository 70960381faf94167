package dev.balsa.node.cluster;

import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/** The compare-and-set messages of the metadata group. Stateless. */
public final class MetadataMessages {
    /** @param current the encoded map or spec after the attempt */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Result(boolean stored, byte[] current) {
        public static Result of(RespReply reply) throws IOException {
            if (reply instanceof RespReply.Array(List<RespReply> items)
                    && items.size() == 2
                    && items.get(0) instanceof RespReply.Int(long stored)
                    && items.get(1) instanceof RespReply.Bulk(byte[] current)) {
                return new Result(stored == 1, current);
            }
            throw new IOException("unexpected reply from the metadata group: " + reply);
        }
    }

    private MetadataMessages() {}

    /** Stores a changed map unless the map with its epoch has been replaced. */
    public static List<byte[]> setMap(ClusterMap changed) {
        return InternalCommand.SET_MAP.words(ClusterMapCodec.encode(changed.next()));
    }

    /** Stores a spec if its version is the next one. */
    public static List<byte[]> setSpec(ClusterSpec next) {
        return InternalCommand.SET_SPEC.words(next.toBytes());
    }

    /** Reads the spec of an older release, by a compare-and-set that cannot succeed. */
    public static List<byte[]> readSpec() {
        return setSpec(ClusterSpec.NONE);
    }
}
