package dev.memdi.durable.journal;

import java.io.IOException;

/**
 * Thrown if events of a persistence id are damaged or missing, or may be. It is not recovered,
 * since events would be missing in the result. Other persistence ids are not affected.
 */
public final class JournalDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  JournalDamagedException(String id, Damage damage) {
    super("the journal of " + id + " is damaged in " + damage);
  }
}
