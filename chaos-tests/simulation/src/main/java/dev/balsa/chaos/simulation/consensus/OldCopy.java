package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.disk.DiskCopy;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.SavedStamps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * A member returns with an old copy of its disk, after it was part of the only quorum that has the last entries. The
 * guarantees hold only if its peers can recognize the copy, so the fault waits for that. No other fault may be active.
 */
final class OldCopy {
    private static final int WAIT_SECONDS = 120;
    private static final int ELECTION_MILLIS = 2_500;

    private final ConsensusTrial trial;
    private final Target target;
    private final Member victim;
    private final List<Member> peers;

    private OldCopy(ConsensusTrial trial, Target target, List<Member> voters) {
        this.trial = trial;
        this.target = target;
        this.victim = target.announced(voters.getFirst());
        this.peers = voters.subList(1, voters.size());
    }

    static void inject(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        List<Member> voters = new ArrayList<>(trial.members());
        voters.removeIf(member -> !trial.desiredMembers().contains(member.address()));
        if (voters.size() >= 3 && trial.tryLoseData()) {
            Collections.shuffle(voters, target.random);
            new OldCopy(trial, target, voters).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        await(
                "a member must save its stamps",
                (peer, group) -> stamps(victim, group).haveOneFor(peer.address()));
        victim.signal(SimulatedProcess::kill);
        DiskCopy copy = new DiskCopy(Objects.requireNonNull(victim.disk()));
        Map<String, SavedStamps> old =
                trial.groups().stream().collect(Collectors.toMap(group -> group, group -> stamps(victim, group)));
        victim.start(0);
        await(
                "the peers must see a later state of a member that has restarted",
                (peer, group) -> stamps(peer, group)
                        .recognize(peer.address(), victim.address(), Objects.requireNonNull(old.get(group))));

        List<Member> behind = peers.subList((peers.size() + 1) / 2, peers.size());
        behind.forEach(member -> member.signal(SimulatedProcess::kill));
        trial.awaitNewEntries(WAIT_SECONDS, member -> !behind.contains(member));
        if (target.random.nextInt(3) > 0) {
            peers.forEach(member -> member.signal(SimulatedProcess::kill));
        }
        victim.signal(SimulatedProcess::kill);
        copy.restore();
        trial.groups().forEach(group -> target.testbed.raft().forget(victim.directory(group)));
        victim.start(0);
        behind.forEach(member -> member.start(target.random.nextInt(ELECTION_MILLIS / 2)));
        Thread.sleep(ELECTION_MILLIS);
    }

    private void await(String what, BiPredicate<Member, String> inGroupWithPeer) throws InterruptedException {
        Progress.await(
                what,
                WAIT_SECONDS,
                () -> peers.stream()
                        .filter(peer -> !trial.groups().stream().allMatch(group -> inGroupWithPeer.test(peer, group)))
                        .map(Member::toString)
                        .collect(Collectors.joining(" ")));
    }

    private static SavedStamps stamps(Member member, String group) {
        return new SavedStamps(member.directory(group));
    }
}
