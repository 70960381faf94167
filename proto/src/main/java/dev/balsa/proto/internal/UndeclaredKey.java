package dev.balsa.proto.internal;

/** A recent access of a script to a key that it has not declared; an element of a reply to BALSA SCRIPT. */
public record UndeclaredKey(String script, String key, long ageMillis) {}
