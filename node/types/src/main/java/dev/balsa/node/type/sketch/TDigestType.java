package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.module.SharedContent;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.util.List;

/*
 *     compression  min  max  capacity  merged nodes  unmerged nodes  compressions  merged weight  unmerged weight
 *     the means of the merged nodes  their weights
 */

/** The value type of {@link TDigest}s, and their RDB format. */
public final class TDigestType implements ModuleType {
    @Override
    public String name() {
        return "TDIS-TYPE";
    }

    @Override
    public String label() {
        return "tdigest";
    }

    @Override
    public int version() {
        return 0;
    }

    /** Redis merges its centroids whenever it is read. */
    @Override
    public SharedContent sharedContent(ModuleView value) {
        return SharedContent.NONE;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        long compression = whole(in, in.readDouble(), TDigest.COMPRESSION_MAX);
        double min = in.readDouble();
        double max = in.readDouble();
        long _ = in.readUnsigned();
        int merged = (int) in.readUnsigned("number of nodes", 0, TDigest.capacity(compression));
        // Redis does not merge a single observation, and stores it only as the minimum and the maximum.
        long unmerged = in.readUnsigned("number of unmerged nodes", 0, merged == 0 ? 1 : 0);
        long compressions = in.readUnsigned();
        double _ = in.readDouble();
        double unmergedWeight = in.readDouble();
        double[] means = new double[merged];
        for (int i = 0; i < merged; i++) {
            means[i] = in.readDouble();
        }
        boolean empty = merged + unmerged == 0;
        if (!empty && !(Double.isFinite(min) && Double.isFinite(max) && Double.compare(min, max) <= 0)) {
            throw in.problem("impossible minimum or maximum");
        }
        return SketchBytes.load(this, space, TDigest.HEADER_BYTES, bytes -> {
            TDigest digest = new TDigest(bytes);
            digest.initialize(
                    compression, empty ? Double.MAX_VALUE : min, empty ? -Double.MAX_VALUE : max, compressions);
            for (double mean : unmerged == 0 ? means : new double[] {min}) {
                if (Double.isNaN(mean)) {
                    throw in.problem("a mean is not a number");
                }
                digest.append(new TDigest.Centroid(
                        Math.clamp(mean, min, max),
                        whole(in, unmerged == 0 ? in.readDouble() : unmergedWeight, TDigest.WEIGHT_MAX)));
            }
        });
    }

    private static long whole(ModuleInput in, double value, long most) throws IOException {
        if (!(value >= 1 && value <= most && value == Math.rint(value))) {
            throw in.problem(value + " is not a whole number from 1 to " + most);
        }
        return (long) value;
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        TDigest digest = new TDigest(SketchBytes.of(value));
        List<TDigest.Centroid> centroids = digest.centroids();
        out.writeDouble((double) digest.compression());
        out.writeDouble(digest.min());
        out.writeDouble(digest.max());
        out.writeUnsigned(TDigest.capacity(digest.compression()));
        out.writeUnsigned(centroids.size());
        out.writeUnsigned(0);
        out.writeUnsigned(digest.compressions());
        out.writeDouble((double) digest.weight());
        out.writeDouble(0);
        for (TDigest.Centroid centroid : centroids) {
            out.writeDouble(centroid.mean());
        }
        for (TDigest.Centroid centroid : centroids) {
            out.writeDouble((double) centroid.weight());
        }
    }
}
