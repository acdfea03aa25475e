package dev.memdi.lua;

/** The only userdata that a script can meet. */
public final class LuaUserdata extends LuaObject {
  /** The null of JSON. */
  public static final LuaUserdata NULL = new LuaUserdata();

  private LuaUserdata() {
    share(0);
  }
}
