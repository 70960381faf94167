package dev.balsa.node.lua;

import dev.balsa.node.lua.value.Nil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the variables and tables that a function can reach through its upvalues, which shows whether a call has
 * changed them. It takes no instructions from a budget, because creating that state has cost more. Owned by one thread.
 */
@SuppressWarnings("ReferenceEquality") // tables and nil are compared by identity
public final class CapturedState {
    private final List<Variable> variables = new ArrayList<>();
    private final List<Table> tables = new ArrayList<>();

    private record Variable(Cell cell, Object value) {
        /** The top-level code of a library cannot see the standard library, so its functions create the aliases. */
        boolean isUnchanged() {
            boolean isAlias = cell.value instanceof Builtin || cell.value instanceof LuaTable t && t.isReadOnly();
            return value.equals(cell.value) || value == Nil.NIL && isAlias;
        }
    }

    /** @param entries keys and values in turn */
    private record Table(LuaTable table, @Nullable LuaTable metatable, List<Object> entries) {
        boolean isUnchanged() {
            int left = entries.size();
            for (int at = table.next(0); at != 0; at = table.next(at)) {
                left -= 2;
            }
            boolean same = left == 0 && table.metatable() == metatable;
            for (int i = 0; same && i < entries.size(); i += 2) {
                same = table.get(entries.get(i)).equals(entries.get(i + 1));
            }
            return same;
        }
    }

    public CapturedState(LuaFunction function) {
        if (function instanceof Closure closure && closure.upvalues.length > 0) {
            copy(closure);
        }
    }

    private void copy(Closure root) {
        Set<Object> seen = new LinkedHashSet<>();
        ArrayDeque<Object> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            Object next = pending.pop();
            if (next instanceof Closure closure) {
                for (Cell cell : closure.upvalues) {
                    if (seen.add(cell)) {
                        variables.add(new Variable(cell, cell.value));
                        pending.push(cell.value);
                    }
                }
            } else if (next instanceof LuaTable table && !table.isReadOnly() && seen.add(table)) {
                List<Object> entries = new ArrayList<>();
                for (int at = table.next(0); at != 0; at = table.next(at)) {
                    entries.add(table.keyAt(at));
                    entries.add(table.valueAt(at));
                }
                tables.add(new Table(table, table.metatable(), entries));
                pending.addAll(entries);
            }
        }
    }

    public boolean isUnchanged() {
        return variables.stream().allMatch(Variable::isUnchanged)
                && tables.stream().allMatch(Table::isUnchanged);
    }
}
