package dev.balsa.proxy.frontend;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.config.ConfigFile;
import java.util.Locale;

/** Identifies the arguments that are or contain passwords, which are never displayed. Stateless. */
public final class Secrets {
    /** The text displayed in place of a secret. */
    public static final String SHOWN = "(redacted)";

    /** A pattern of CONFIG GET that matches no directive, and asks for secrets to be redacted. */
    public static final String HIDE = "(hide secrets)";

    private Secrets() {}

    /** Returns whether argument {@code i} is a secret. */
    public static boolean isOne(Args args, int i) {
        if (i == 0 || args.length(0) > "MIGRATE".length()) {
            return false;
        }
        if (args.is(0, "AUTH")) {
            return true;
        }
        if (args.is(0, "HELLO")) {
            return i >= 3 && args.is(i - 1, "AUTH") || i >= 4 && args.is(i - 2, "AUTH");
        }
        if (args.is(0, "MIGRATE")) {
            return i > 6 && (args.is(i - 1, "AUTH") || args.is(i - 1, "AUTH2") || args.is(i - 2, "AUTH2"));
        }
        if (args.is(0, "ACL")) {
            return i >= 2 && args.is(1, "SETUSER");
        }
        if (args.is(0, InternalCommand.CONTAINER)) {
            // BALSA CONFIG, or BALSA AT node CONFIG.
            return i >= 4
                    && (args.is(1, "CONFIG") || args.is(3, "CONFIG"))
                    && ConfigFile.isSecret(args.text(i - 1).toLowerCase(Locale.ROOT));
        }
        return i >= 3
                && i % 2 == 1
                && args.is(0, "CONFIG")
                && args.is(1, "SET")
                && ConfigFile.isSecret(args.text(i - 1).toLowerCase(Locale.ROOT));
    }
}
