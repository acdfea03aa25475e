package dev.memdi.catalog.entry;

import static dev.memdi.catalog.entry.CreatedKeyspace.value;
import static dev.memdi.catalog.entry.CreatedKeyspace.word;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;

/**
 * The entries of keyspaces without leaders that were created at run time.
 *
 * <pre>
 *   mode    leaderless
 *   number  see {@link LeaderlessKeyspace}
 *   copies  missing if all nodes have all keys
 *   durability, ack, read, merge, blind: as in memdi.keyspaces
 * </pre>
 */
final class LeaderlessEntries {
  private static final String MODE = "mode";
  private static final String LEADERLESS = "leaderless";
  private static final String COPIES = "copies";
  private static final String SIBLINGS = "siblings";

  private LeaderlessEntries() {}

  static boolean isOne(CatalogEntry entry) {
    return entry.field(MODE).equals(LEADERLESS);
  }

  static CatalogEntry entry(LeaderlessKeyspace keyspace) {
    CatalogEntry entry =
        CatalogEntry.EMPTY
            .with(MODE, LEADERLESS)
            .with("number", Integer.toString(keyspace.number()))
            .with("durability", word(keyspace.durability()))
            .with("ack", word(keyspace.ack()))
            .with("read", word(keyspace.read()))
            .with("merge", keyspace.siblings().shown() ? SIBLINGS : "last")
            .with("blind", word(keyspace.siblings().blind()));
    return keyspace.copies() == LeaderlessKeyspace.EVERYWHERE
        ? entry
        : entry.with(COPIES, Integer.toString(keyspace.copies()));
  }

  /**
   * @throws IllegalArgumentException if a later version has written something else
   */
  static LeaderlessKeyspace keyspace(String name, CatalogEntry entry) {
    LeaderlessKeyspace keyspace =
        new LeaderlessKeyspace(
            name,
            Integer.parseInt(entry.field("number")),
            value(Durability.class, entry.field("durability")),
            value(Ack.class, entry.field("ack")),
            value(Consistency.class, entry.field("read")),
            new Siblings(
                entry.field("merge").equals(SIBLINGS),
                value(Siblings.Blind.class, entry.field("blind"))),
            entry.field(COPIES).isEmpty()
                ? LeaderlessKeyspace.EVERYWHERE
                : Integer.parseInt(entry.field(COPIES)));
    if (!keyspace.isCreated()) {
      throw new IllegalArgumentException(name + " has the number of a configured keyspace");
    }
    return keyspace;
  }
}
