package dev.memdi.lua;

/**
 * What an error message calls a value.
 *
 * @param kind local, upvalue, global, field or method
 */
record VariableName(String kind, String name) {
  boolean isMethod() {
    return kind.equals("method");
  }
}
