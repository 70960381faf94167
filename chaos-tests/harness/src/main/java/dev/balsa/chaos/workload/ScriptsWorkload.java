package dev.balsa.chaos.workload;

import dev.balsa.chaos.workload.Marks.Mark;
import java.util.List;
import java.util.Random;

/** Scripts that write a mark and then misbehave. Each must end, and keep its write unless a limit has stopped it. */
final class ScriptsWorkload extends MarkingWorkload {
    private static final int KEYS = 5;

    ScriptsWorkload() {
        super("{scripts}");
    }

    /**
     * Lowers the instruction limit, so that a loop that raises errors ends within seconds. With the default it would
     * outlast the client's timeout.
     */
    @Override
    public List<String> directives() {
        return List.of("script-instructions-max 20000000");
    }

    @Override
    public int rateMax() {
        return 10;
    }

    @Override
    public Operation next(Random random, int number) {
        if (random.nextInt(25) == 0) {
            return marks.read();
        }
        Mark mark = marks.next();
        return marking(
                mark,
                "EVAL",
                "redis.call('rpush', KEYS[1], ARGV[1]) " + HostileScripts.next(random),
                "2",
                mark.list(),
                "{scripts}" + random.nextInt(KEYS),
                mark.number());
    }
}
