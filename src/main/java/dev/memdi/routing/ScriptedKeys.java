package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import java.util.Arrays;
import java.util.List;

/**
 * The keys that the recent scripts of a {@link ShardSession} have declared. A write that goes
 * straight to the log invalidates the batches in flight that have read its key, and all batches
 * behind them. So the session <i>diverts</i> blocking pops at these keys to the coordinator, which
 * orders them among the scripts.
 *
 * <p>Both paths are always correct, so a lossy table of hashes is enough.
 */
final class ScriptedKeys {
  /** Counted from a script's answer, so a coordinator that is stuck soon gets no further pops. */
  private static final long RECENT_NANOS = 250_000_000;

  private static final int SLOTS = 1024;
  private static final int MAX_KEYS_OF_SCRIPT = 64;

  private int[] hashes = {}; // most sessions never see a script
  private long[] usedAt = {};
  private long lastUsedAt;
  private boolean disabled;

  /** Diverts nothing. Otherwise an unresponsive shard could block the pops of this one. */
  void coordinatorSpansShards() {
    disabled = true;
  }

  /** Records the scripts among the steps of a committed request. */
  void committed(List<Step> steps, long now) {
    for (Step step : steps) {
      if (step instanceof Step.Script script && script.keys().size() <= MAX_KEYS_OF_SCRIPT) {
        for (Key key : script.keys()) {
          add(key.bytes().hashCode(), now);
        }
      }
    }
  }

  private void add(int hash, long now) {
    if (hashes.length == 0) {
      hashes = new int[SLOTS];
      usedAt = new long[SLOTS];
      Arrays.fill(usedAt, now - RECENT_NANOS - 1);
    }
    int first = slot(hash, 0);
    int second = slot(hash, 1);
    // With two slots for each hash, the keys of one script seldom evict each other.
    int slot =
        hashes[first] == hash
                || (hashes[second] != hash && now - usedAt[first] >= now - usedAt[second])
            ? first
            : second;
    hashes[slot] = hash;
    usedAt[slot] = now;
    lastUsedAt = now;
  }

  private static int slot(int hash, int choice) {
    return ((hash * 0x9E3779B9) >>> (22 - 10 * choice)) & (SLOTS - 1);
  }

  boolean shouldDivert(Request request, long now) {
    Operation operation = request.operation();
    if (disabled
        || hashes.length == 0
        || now - lastUsedAt > RECENT_NANOS
        || request.ack() == Ack.LEADER
        || !(operation instanceof Operation.Steps)) {
      return false;
    }
    for (Key key : operation.keys()) {
      int hash = key.bytes().hashCode();
      if (has(slot(hash, 0), hash, now) || has(slot(hash, 1), hash, now)) {
        return true;
      }
    }
    return false;
  }

  private boolean has(int slot, int hash, long now) {
    return hashes[slot] == hash && now - usedAt[slot] <= RECENT_NANOS;
  }
}
