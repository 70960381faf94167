package dev.balsa.proto.acl;

/** The errors in an ACL rule, with Redis' texts. */
public enum RuleError {
    UNKNOWN("Unknown command or category name in ACL"),
    SYNTAX("Syntax error"),
    AFTER_ALL_KEYS("Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any "
            + "effect. Try 'resetkeys' to start with an empty list of patterns"),
    AFTER_ALL_CHANNELS("Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not "
            + "have any effect. Try 'resetchannels' to start with an empty list of channels"),
    NO_SUCH_PASSWORD("The password you are trying to remove from the user does not exist"),
    NO_HASH("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters"),
    DATABASE_RANGE("The provided database ID is out of range"),
    FIRST_OF_SUBCOMMAND("Allowing first-arg of a subcommand is not supported");

    private final String text;

    RuleError(String text) {
        this.text = text;
    }

    /** The text shown by ACL SETUSER. */
    public String text() {
        return text;
    }
}
