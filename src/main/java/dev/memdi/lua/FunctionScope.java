package dev.memdi.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The variables of a function while it is parsed. */
final class FunctionScope {
  private static final int MAX_LOCALS = 200;
  private static final int MAX_UPVALUES = 60;

  final @Nullable FunctionScope outer;

  /** Where the function starts, or 0 for the chunk. */
  final int line;

  /** As {@link Expression.FunctionLiteral} needs them. */
  final List<Integer> captures = new ArrayList<>();

  int slots;
  int loops;
  boolean hasVarargs;
  boolean usesVarargs;

  private final LuaState lua;
  private final LuaLexer lexer;

  /** The names that are in scope, by their slots. */
  private final List<String> locals = new ArrayList<>();

  FunctionScope(LuaState lua, LuaLexer lexer, @Nullable FunctionScope outer, int line) {
    this.lua = lua;
    this.lexer = lexer;
    this.outer = outer;
    this.line = line;
  }

  /** The next free slot. */
  int top() {
    return locals.size();
  }

  /** Brings locals into scope, and returns the slot of the first. */
  int declare(List<String> names) {
    int first = top();
    if (first + names.size() > MAX_LOCALS) {
      throw tooMany(MAX_LOCALS, "local variables");
    }
    locals.addAll(names);
    slots = Math.max(slots, top());
    return first;
  }

  /** Ends the scope of the locals from this slot on. */
  void forget(int slot) {
    locals.subList(slot, top()).clear();
  }

  Expression.Variable variable(String name) {
    Integer place = resolve(name);
    if (place == null) {
      return new Expression.Global(name, lexer.lastLine());
    }
    return place >= 0 ? new Expression.Local(name, place) : new Expression.Captured(name, ~place);
  }

  /** A slot, the complement of the index of an upvalue, or null for a global. */
  private @Nullable Integer resolve(String name) {
    lua.step(1 + (top() + captures.size()) / 2);
    for (int slot = top() - 1; slot >= 0; slot--) {
      if (locals.get(slot).hashCode() == name.hashCode() && lua.rawEquals(locals.get(slot), name)) {
        return slot;
      }
    }
    Integer outside = outer == null ? null : outer.resolve(name);
    if (outside == null) {
      return null;
    }
    if (!captures.contains(outside)) {
      if (captures.size() == MAX_UPVALUES) {
        throw tooMany(MAX_UPVALUES, "upvalues");
      }
      captures.add(outside);
    }
    return ~captures.indexOf(outside);
  }

  private LuaError tooMany(int limit, String what) {
    String function = line == 0 ? "main function" : "function at line " + line;
    return lexer.error(function + " has more than " + limit + " " + what);
  }
}
