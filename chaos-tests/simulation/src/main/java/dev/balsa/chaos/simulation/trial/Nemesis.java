package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Takes a trial through its episodes. Each fault runs on its own thread, so that the faults overlap. */
final class Nemesis<T> {
    private static final int TRIGGER_MILLIS = 2_000;
    /** No episode begins after this time. Another seed, with other settings, finds more than a long run. */
    private static final long LAST_EPISODE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Testbed testbed;
    private final Trial<T> trial;
    private final List<Episode<T>> episodes = new ArrayList<>();
    private int begun;

    Nemesis(Testbed testbed, Choices choices, Trial<T> trial, int episodesMax) {
        this.testbed = testbed;
        this.trial = trial;
        int count = Math.min(episodesMax, choices.pick(4, 6, 8, 12));
        for (int number = 1; number <= count; number++) {
            episodes.add(new Episode<>(
                    choices, number, number > 1 && episodes.getLast().settles()));
            trial.plan(episodes.getLast());
        }
    }

    /** Returns the number of episodes that have begun. */
    int begun() {
        return begun;
    }

    void run() throws IOException, InterruptedException {
        trial.start();
        for (Episode<T> episode : episodes) {
            testbed.log().trace("episode " + ++begun + " begins");
            trial.beginEpisode();
            inject(episode);
            if (episode.settles()) {
                trial.settle();
            }
            if (testbed.scheduler().nanos() > LAST_EPISODE_NANOS) {
                break;
            }
        }
        testbed.log().trace("all faults have ended");
        trial.finish();
    }

    private void inject(Episode<T> episode) throws InterruptedException {
        Environment environment = testbed.environment();
        testbed.scheduler().preempt(environment.preemptionInterval(), environment.preemptionNanos());
        List<Thread> threads = new ArrayList<>();
        for (Episode.Injection<T> injection : episode.injections()) {
            threads.add(SimulatedProcess.current().spawn(() -> inject(injection)));
        }
        Thread.sleep(episode.millis());
        for (Thread thread : threads) {
            thread.join();
        }
        for (Host host : testbed.hosts()) {
            host.signal(SimulatedProcess::resume);
            host.start(0);
        }
        testbed.scheduler().preempt(Integer.MAX_VALUE, 1);
    }

    private void inject(Episode.Injection<T> injection) throws IOException, InterruptedException {
        Thread.sleep(injection.atMillis());
        Target target = new Target(testbed, injection);
        if (injection.trigger() != null) {
            target.await(injection.trigger(), TRIGGER_MILLIS);
        }
        String name = injection.fault() + "-" + injection.seed();
        trial.note(name);
        injection.fault().inject(trial.system(), target);
        trial.note("heal-" + name);
    }
}
