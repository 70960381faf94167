package dev.balsa.node.engine;

/** Visits every key of a walk, expired or not, and decides when to stop. Used within one call on the engine thread. */
abstract class KeyWalker {
    /** Returns whether to continue after this position. */
    abstract boolean visit(long ref, boolean dead);

    /** Passes live keys to a visitor until a given number of keys has been seen. */
    static final class Limited extends KeyWalker {
        private final Database.KeyVisitor visitor;
        private final boolean exact;
        private int left;

        /** @param exact whether only live keys count, and at most {@code count} are passed on */
        Limited(Database.KeyVisitor visitor, int count, boolean exact) {
            this.visitor = visitor;
            this.exact = exact;
            left = count;
        }

        @Override
        boolean visit(long ref, boolean dead) {
            if (!dead && (!exact || left > 0)) {
                visitor.visit(ref);
            }
            if (!dead || !exact) {
                left--;
            }
            return left > 0;
        }
    }

    /** Picks the live key that follows a given number of live keys. */
    static final class Pick extends KeyWalker {
        private int left;
        private long picked;

        Pick(int skip) {
            left = skip;
        }

        /** The number of live keys still to skip; negative once a key is picked. */
        int left() {
            return left;
        }

        /** The last live key seen: the picked one, or 0 if there is none. */
        long picked() {
            return picked;
        }

        /** Skips complete passes over a small set of keys, which do not affect the result. */
        void skipRounds(int keysInRound) {
            if (left >= 0) {
                left %= keysInRound;
            }
        }

        @Override
        boolean visit(long ref, boolean dead) {
            if (!dead && left >= 0) {
                picked = ref;
                left--;
            }
            return left >= 0;
        }
    }
}
