package dev.balsa.node.controller.balance;

import java.util.BitSet;

/**
 * The reply to BALSA HEAT.
 *
 * @param hottest the slot with the most load
 * @param percent its share of the group's load
 * @param key one of its keys, or empty
 * @param slots slots that together carry the requested share
 */
public record SlotHeat(int hottest, long percent, String key, BitSet slots) {}
