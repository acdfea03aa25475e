package dev.memdi.api.resharding;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;

/**
 * The hidden keys that {@code memdi import} keeps in each shard until it ends. A resharding waits
 * for them: after a switch, each batch of the import would be a transaction over several shards.
 */
public final class ImportMarkers {
  /** The start of their names. */
  public static final String NAME = "import";

  /** Why a resharding waits, for an operator. */
  public static final String OBSTACLE =
      "an import has not ended; if it was interrupted, run it again, or memdi import --start-ttls";

  private static final Bytes PREFIX = Database.key(Database.SCRIPTS, Bytes.utf8(NAME)).bytes();

  private ImportMarkers() {}

  public static boolean isMarker(Key key) {
    return key.bytes().startsWith(PREFIX);
  }

  /** Counts the markers of a keyspace. */
  public static Operation.Read query() {
    return new Operation.Count(PREFIX);
  }

  /** Whether the outcome of {@link #query} shows an import. */
  public static boolean areIn(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Counted(long markers), var assurance)
        && markers > 0;
  }
}
