package dev.balsa.proxy.command;

import dev.balsa.proxy.frontend.Client;
import org.jspecify.annotations.Nullable;

/** The client whose command is executed, as commands about its own connection see it. Called on its event loop. */
public interface Caller extends Client {
    /** What it tracks; made when it is first asked for. */
    Tracking tracking();

    /** As {@link #tracking}, null if it has never tracked anything. */
    @Nullable Tracking trackingOrNull();

    /** Somebody has logged in, or nobody is any more: the narrower limits end or begin. */
    void sessionChanged();

    /** RESET: everything is as after connecting. */
    void reset();
}
