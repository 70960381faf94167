package dev.balsa.node.lua;

/** A local variable that a nested function has captured. */
final class Cell {
    Object value;

    Cell(Object value) {
        this.value = value;
    }
}
