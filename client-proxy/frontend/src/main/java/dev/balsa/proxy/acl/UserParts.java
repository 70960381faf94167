package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.Password;
import dev.balsa.proto.acl.User;
import dev.balsa.proxy.config.ConfigText;
import java.util.ArrayList;
import java.util.List;

/**
 * The text of {@link User#rules}, split into the parts that a configuration can change independently. Immutable.
 *
 * @param state {@code on} or {@code off}
 * @param passwords the rules {@code #hash}, or {@code nopass}
 * @param rights all other rules
 */
record UserParts(String state, List<String> passwords, String rights) {
    static final String NO_PASSWORD = "nopass";

    static UserParts of(String rules) {
        List<String> words = List.of(rules.split(" ", -1));
        List<String> passwords = new ArrayList<>();
        List<String> rights = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            (word.startsWith("#") || word.equals(NO_PASSWORD) ? passwords : rights).add(word);
        }
        return new UserParts(words.getFirst(), List.copyOf(passwords), String.join(" ", rights));
    }

    /** Returns the element of {@link #passwords} for a value of {@code requirepass}. */
    static String password(String requirepass) {
        return requirepass.isEmpty() ? NO_PASSWORD : "#" + Password.hash(ConfigText.bytes(requirepass));
    }

    boolean needsNoPassword() {
        return passwords.contains(NO_PASSWORD);
    }

    UserParts withPasswords(List<String> others) {
        return new UserParts(state, others, rights);
    }

    /** Returns the text in the order of {@link User#rules}, in which the flag for payloads precedes the hashes. */
    String rules() {
        List<String> words = new ArrayList<>(List.of(rights.split(" ", 2)));
        words.addAll(needsNoPassword() ? 0 : 1, passwords);
        return state + " " + String.join(" ", words);
    }

    /** Omits the password hashes, because records may be logged. */
    @Override
    public String toString() {
        return "UserParts[" + state + "]";
    }
}
