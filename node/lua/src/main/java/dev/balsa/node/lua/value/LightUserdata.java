package dev.balsa.node.lua.value;

/** A value that a script can only store and compare, such as cjson.null. */
public final class LightUserdata {
    public static final LightUserdata NULL = new LightUserdata();

    private LightUserdata() {}
}
