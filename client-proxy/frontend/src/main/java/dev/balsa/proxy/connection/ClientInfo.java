package dev.balsa.proxy.connection;

import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.pubsub.ChannelKind;

/** The line of CLIENT LIST and CLIENT INFO. Stateless. */
final class ClientInfo {
    private ClientInfo() {}

    /** Returns the line, with the fields of Redis 7.4 and a trailing line feed. */
    static String of(Connection client) {
        Session session = client.session();
        long now = System.nanoTime();
        return "id=" + client.id()
                + " addr=" + client.peer().address()
                + " laddr=" + client.peer().localAddress()
                + " fd=" + client.peer().fileDescriptor()
                + " name=" + session.name()
                + " age=" + ((now - client.peer().openedNanos()) / 1_000_000_000)
                + " idle=" + (Math.max(0, now - client.lastActiveNanos()) / 1_000_000_000)
                + " flags=" + flags(client)
                + " db=" + session.database()
                + " sub=" + client.execution().subscriptions().count(ChannelKind.CHANNEL)
                + " psub=" + client.execution().subscriptions().count(ChannelKind.PATTERN)
                + " ssub=" + client.execution().subscriptions().count(ChannelKind.SHARD)
                + " multi="
                + (isInTransaction(client) ? client.execution().queue().count() : -1)
                + " watch=" + client.watchedKeys()
                + " qbuf=" + client.input().size()
                + " qbuf-free="
                + Math.max(0, client.input().capacity() - client.input().size())
                + " argv-mem=0 multi-mem=" + client.execution().transactions().queuedBytes()
                + " rbs=" + client.answers().output().capacity()
                + " rbp=" + client.answers().output().capacity()
                + " obl=" + client.answers().output().bytes()
                + " oll="
                + (client.answers().output().waitingBytes() == 0
                        ? 0
                        : client.answers().unanswered())
                + " omem=" + client.answers().output().waitingBytes()
                + " tot-mem=" + client.memoryBytes()
                + " events=r cmd=" + client.lastCommand()
                + " user=" + session.account().name()
                + " redir=" + redirection(client)
                + " resp=" + session.protocol()
                + " lib-name=" + session.libName()
                + " lib-ver=" + session.libVersion()
                + "\n";
    }

    private static long redirection(Connection client) {
        Tracking tracking = client.trackingOrNull();
        return tracking == null || !tracking.isOn() ? -1 : tracking.options().redirect();
    }

    /** Also true while EXEC executes the queued commands. */
    private static boolean isInTransaction(Connection client) {
        return client.session().isInTransaction() || client.execution().isWithin();
    }

    private static String flags(Connection client) {
        StringBuilder flags = new StringBuilder();
        if (client.session().monitors()) {
            flags.append('O');
        }
        if (client.session().listens()) {
            flags.append('P');
        }
        if (isInTransaction(client)) {
            flags.append('x');
        }
        if (client.answers().isBlocked() || client.execution().pause().isPostponed()) {
            flags.append('b');
        }
        Tracking tracking = client.trackingOrNull();
        if (tracking != null && tracking.isOn()) {
            flags.append('t').append(tracking.brokenRedirect() ? "R" : "");
            flags.append(tracking.options().bcast() ? "B" : "");
        }
        if (client.leaves()) {
            flags.append('c');
        }
        if (client.peer().isOfSocketFile()) {
            flags.append('U');
        }
        if (client.session().readOnly()) {
            flags.append('r');
        }
        if (client.session().noEvict()) {
            flags.append('e');
        }
        if (client.session().noTouch()) {
            flags.append('T');
        }
        return flags.isEmpty() ? "N" : flags.toString();
    }
}
