package dev.memdi.edge.resp.client;

import dev.memdi.api.Key;
import dev.memdi.routing.BlockingCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the distinct keys of this node's blocking commands. Thread-safe. */
public final class BlockedKeys {
  private final Map<Key, Integer> all = new ConcurrentHashMap<>();
  private final Map<Key, Integer> needed = new ConcurrentHashMap<>();

  /** Counts a call that begins with 1, and one that ends with -1. */
  public void add(BlockingCall call, int sign) {
    add(all, call, sign);
    if (call.needsKey()) {
      add(needed, call, sign);
    }
  }

  private static void add(Map<Key, Integer> calls, BlockingCall call, int sign) {
    for (Key key : call.keys()) {
      calls.merge(key, sign, (had, more) -> had + more == 0 ? null : had + more);
    }
  }

  /** Adds the lines of {@code INFO}. */
  public void describe(Map<String, Object> lines) {
    lines.put("total_blocking_keys", all.size());
    lines.put("total_blocking_keys_on_nokey", needed.size());
  }
}
