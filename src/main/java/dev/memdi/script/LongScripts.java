package dev.memdi.script;

import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.lua.LuaState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** The scripts that have run for a while on this node, for {@code SCRIPT KILL}. Thread-safe. */
public final class LongScripts {
  /** A shorter script is not killed, since it will most likely end by itself. */
  private static final long LONG_STEPS = 10 * LuaState.STEPS_PER_LAP;

  private static final int REMEMBERED_KILLS = 256;

  private static final Refusal KILLED =
      Refusal.Invalid.ofCommand(
          "ERR Script killed by user with SCRIPT KILL" + OwnRefusals.SCRIPT_LIMIT);

  /** A coordinator may run a request again, and must then end it again. */
  record Request(String keyspace, long epochMillis, long seed) {}

  private final List<Request> running = new ArrayList<>();
  private final SequencedSet<Request> killed = new LinkedHashSet<>();

  /** Ends the long scripts of a keyspace. Returns whether there is one. */
  public synchronized boolean kill(String keyspace) {
    List<Request> found = running.stream().filter(it -> it.keyspace.equals(keyspace)).toList();
    killed.addAll(found);
    while (killed.size() > REMEMBERED_KILLS) {
      killed.removeFirst();
    }
    return !found.isEmpty();
  }

  /** Throws if the script was killed. */
  synchronized void check(Request request, long steps) {
    if (killed.contains(request)) {
      throw new ScriptAbort(KILLED);
    } else if (steps >= LONG_STEPS && !running.contains(request)) {
      running.add(request);
    }
  }

  void ended(Request request, long steps) {
    if (steps >= LONG_STEPS) {
      synchronized (this) {
        running.remove(request);
      }
    }
  }
}
