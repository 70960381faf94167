package dev.balsa.raft;

/**
 * The entry formats that a group's members can read; see {@link StateMachine#entryFormat}. Immutable.
 *
 * @param lowest the lowest format among the members that responded
 * @param complete whether all members responded; false if one is down
 */
public record MemberFormats(int lowest, boolean complete) {}
