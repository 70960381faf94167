package dev.balsa.raft;

/**
 * Which entries the members of a group can read, see {@link StateMachine#entryFormat}. Immutable.
 *
 * @param lowest of those that have answered
 * @param complete whether all have; one that is down has not
 */
public record MemberFormats(int lowest, boolean complete) {}
