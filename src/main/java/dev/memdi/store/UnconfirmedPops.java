package dev.memdi.store;

import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The pops whose tickets no node has confirmed yet, in the order of the log. They are part of the
 * replicated state, but their ages are not. The leader counts those in ticks of a timer, so a pause
 * of its own process makes no pop overdue.
 */
final class UnconfirmedPops {
  static final Duration TICK = Duration.ofMillis(500);

  /** A node renews a ticket after two seconds, so its receipt may be three seconds late. */
  private static final int LEASE_TICKS = 10;

  private static final class Held {
    final Popped popped;
    int age;

    Held(Popped popped) {
      this.popped = popped;
    }
  }

  private final StoreRules rules;
  private final Map<Long, Held> held = new LinkedHashMap<>();

  UnconfirmedPops(StoreRules rules) {
    this.rules = rules;
  }

  void add(List<Popped> pops) {
    for (int i = 0; i < pops.size() && rules.keepsUnconfirmedPops(); i++) {
      held.put(pops.get(i).ticket(), new Held(pops.get(i)));
    }
  }

  void apply(PopReceipt receipt) {
    if (rules.forgetsConfirmedPops()) {
      receipt.confirmed().forEach(held::remove);
    }
    for (long ticket : receipt.renewed()) {
      Held one = held.get(ticket);
      if (one != null && rules.renewsPops()) {
        one.age = 0;
      }
    }
  }

  /** A new leader gives all nodes the whole time again, since no receipt could be committed. */
  void renewAll() {
    held.values().forEach(one -> one.age = 0);
  }

  /** Counts a tick, and returns the overdue pops. They stay here until they are confirmed. */
  List<Popped> tick() {
    List<Popped> overdue = new ArrayList<>();
    for (Held one : held.values()) {
      if (++one.age > LEASE_TICKS) {
        overdue.add(one.popped);
      }
    }
    return overdue;
  }

  int size() {
    return held.size();
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  List<Popped> all() {
    return held.values().stream().map(one -> one.popped).toList();
  }

  void clear() {
    held.clear();
  }
}
