package dev.memdi.raft.storage;

import dev.memdi.durable.journal.Unforced;
import dev.memdi.raft.core.DurableChange;

/** A change of a replica's durable state, as its log stores it. */
public sealed interface LogEvent {
  DurableChange change();

  /** A change that is fsynced before it is confirmed, with all changes before it. */
  record Forced(DurableChange change) implements LogEvent {}

  /** A change that may be fsynced after it is confirmed. */
  record MayWait(DurableChange change) implements LogEvent, Unforced {}

  static LogEvent of(DurableChange change) {
    return new Forced(change);
  }
}
