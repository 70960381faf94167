package dev.balsa.proto.resp;

/**
 * The size limits of a request. Immutable.
 *
 * @param bulkMaxBytes longest argument of a RESP array ({@code proto-max-bulk-len})
 * @param argumentsMax maximum number of arguments of a RESP array; in Redis 7 only the range of an int limits it
 * @param inlineMaxBytes longest inline request, and longest line that announces a count or a length
 * @param requestMaxBytes maximum total size of a request ({@code client-query-buffer-limit})
 * @param unauthenticatedArgumentsMax replaces {@code argumentsMax} while the client must still authenticate
 * @param unauthenticatedBulkMaxBytes replaces {@code bulkMaxBytes} while the client must still authenticate
 */
public record RespLimits(
        int bulkMaxBytes,
        int argumentsMax,
        int inlineMaxBytes,
        int requestMaxBytes,
        int unauthenticatedArgumentsMax,
        int unauthenticatedBulkMaxBytes) {
    private static final int LONGEST = Integer.MAX_VALUE - 64;

    /** Redis' own defaults. */
    public static final RespLimits DEFAULT =
            new RespLimits(512 << 20, Integer.MAX_VALUE, 64 << 10, 1 << 30, 10, 16 << 10);

    public RespLimits {
        if (bulkMaxBytes < 1
                || argumentsMax < 1
                || inlineMaxBytes < 16
                || requestMaxBytes < 16
                || unauthenticatedArgumentsMax < 1
                || unauthenticatedBulkMaxBytes < 1) {
            throw new IllegalArgumentException("limits below their minimum: bulkMaxBytes " + bulkMaxBytes
                    + ", argumentsMax " + argumentsMax + ", inlineMaxBytes " + inlineMaxBytes + ", requestMaxBytes "
                    + requestMaxBytes + ", unauthenticated " + unauthenticatedArgumentsMax + " arguments of "
                    + unauthenticatedBulkMaxBytes + " bytes");
        }
    }

    /** Returns the same limits with another {@code requestMaxBytes}, capped at the maximum array size. */
    public RespLimits withRequestMaxBytes(long bytes) {
        return new RespLimits(
                bulkMaxBytes,
                argumentsMax,
                inlineMaxBytes,
                (int) Math.min(bytes, LONGEST),
                unauthenticatedArgumentsMax,
                unauthenticatedBulkMaxBytes);
    }

    /** Returns the same limits with another {@code bulkMaxBytes}, and a request limit of at least twice that. */
    public RespLimits withBulkMaxBytes(int bytes) {
        long request = Math.min(Math.max(requestMaxBytes, bytes * 2L), LONGEST);
        return new RespLimits(
                bytes,
                argumentsMax,
                inlineMaxBytes,
                (int) request,
                unauthenticatedArgumentsMax,
                unauthenticatedBulkMaxBytes);
    }
}
