package dev.memdi.lua;

/** A value that is equal only to itself. */
abstract sealed class LuaObject permits LuaTable, LuaFunction, LuaUserdata {
  /**
   * Stands in for the address, which would differ between runs. A shared object has a negative one
   * from the start. Others have 0 until {@link LuaState#idOf} is asked.
   */
  int id;

  /** The last count of {@link LiveBytes} that saw this object. */
  int mark;

  final void share(int hash) {
    id = hash | Integer.MIN_VALUE;
  }

  final boolean isShared() {
    return id < 0;
  }
}
