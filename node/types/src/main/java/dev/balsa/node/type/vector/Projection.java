package dev.balsa.node.type.vector;

/**
 * The matrix of the REDUCE option, by rows, which maps vectors to fewer dimensions. Immutable.
 *
 * @param inputs the dimensions before the projection; 0 if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Projection(int inputs, float[] matrix) {
    public static final Projection NONE = new Projection(0, new float[0]);
    /** The most elements of a matrix, which is on the heap. */
    public static final int ELEMENTS_MAX = 16 << 20;

    /** Returns the first rows of a Hadamard matrix, as Redis does. */
    public static Projection of(int inputs, int outputs) {
        float scale = 1 / (float) Math.sqrt(inputs);
        float[] matrix = new float[inputs * outputs];
        for (int i = 0; i < matrix.length; i++) {
            matrix[i] = Integer.bitCount(i / inputs & i % inputs) % 2 == 0 ? scale : -scale;
        }
        return new Projection(inputs, matrix);
    }

    public float[] apply(float[] vector) {
        float[] projected = new float[matrix.length / inputs];
        for (int row = 0; row < projected.length; row++) {
            for (int i = 0; i < inputs; i++) {
                projected[row] += matrix[row * inputs + i] * vector[i];
            }
        }
        return projected;
    }
}
