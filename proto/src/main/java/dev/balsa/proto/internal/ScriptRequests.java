package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;

/** The forms in which a frontend sends a script to a group, and the status that a group reports for it. Stateless. */
public final class ScriptRequests {

    // The status bits in the reply to BALSA SCRIPT.
    /** This replica has the source. */
    public static final int CACHED = 1;
    /** Every replica has the source. */
    public static final int REPLICATED = 2;

    public static final int READ_ONLY = 4;
    /** The script may access keys that it does not declare. */
    public static final int BUILDS_KEYS = 8;

    /** The argument of BALSA SCRIPT that precedes the name of a function. */
    public static final String FUNCTION = "FUNCTION";
    /** The argument of BALSA SCRIPT that lists the scripts which have accessed undeclared keys. */
    public static final String UNDECLARED = "UNDECLARED";

    private static final int USER_WORDS = 4;

    private ScriptRequests() {}

    /** Returns the client's command, without the envelope that carries the permissions of its user. */
    public static Args withoutUser(Args args) {
        boolean wrapped = InternalCommand.AS_USER.is(args) || InternalCommand.AS_USER_READ.is(args);
        return wrapped ? RequestBytes.slice(args, USER_WORDS, args.count()) : args;
    }
}
