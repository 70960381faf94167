package dev.balsa.proto.command;

import dev.balsa.proto.resp.RespWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Redis modules whose commands are built in. Clients look for these names in HELLO, MODULE LIST and INFO. */
public enum BuiltInModule {
    JSON("ReJSON", "json"),
    BLOOM("bf", "bf", "cf", "cms", "topk", "tdigest"),
    SEARCH("search", "search"),
    TIME_SERIES("timeseries", "timeseries"),
    VECTOR_SETS("vectorset", "vectorset");

    /** The release whose commands are implemented, 8.8.0. */
    public static final int VERSION = 80_800;

    private final String shown;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> groups;

    BuiltInModule(String shown, String... groups) {
        this.shown = shown;
        this.groups = List.of(groups);
    }

    public String shown() {
        return shown;
    }

    /** Returns whether a command group belongs to a module. */
    public static boolean hasGroup(String group) {
        return ofGroup(group) != null;
    }

    /** Returns the lines of INFO modules. */
    public static String info() {
        return String.join(
                "\n",
                Arrays.stream(values())
                        .map(module -> "module:name=" + module.shown + ",ver=" + VERSION
                                + ",api=1,filters=0,usedby=[],using=[],options=[]")
                        .toList());
    }

    /** Returns the name of the module that has a command, or an empty string. */
    public static String of(CommandSpec command) {
        BuiltInModule module = ofGroup(command.doc().group());
        return module == null ? "" : module.shown;
    }

    /** Returns the module of a command group, or null. */
    public static @Nullable BuiltInModule ofGroup(String group) {
        for (BuiltInModule module : values()) {
            if (module.groups.contains(group)) {
                return module;
            }
        }
        return null;
    }

    /** Writes the reply of MODULE LIST. */
    public static void list(RespWriter reply) {
        reply.array(values().length);
        for (BuiltInModule module : values()) {
            reply.map(4);
            reply.entry("name", module.shown);
            reply.entry("ver", VERSION);
            reply.entry("path", "");
            reply.bulk("args");
            reply.array(0);
        }
    }
}
