package dev.balsa.node.lua.syntax;

/** A local variable. A captured one is stored in a cell. */
public final class Local {
    private final String name;
    private boolean captured;
    private int register = -1;

    public Local(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public boolean isCaptured() {
        return captured;
    }

    public void capture() {
        captured = true;
    }

    public int register() {
        return register;
    }

    public void register(int r) {
        register = r;
    }
}
