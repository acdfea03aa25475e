package dev.memdi.cli.standby;

import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;

/**
 * The hidden key in which a keyspace of a standby tells what it holds. Each write checks and
 * changes it, so that no late write and no earlier command gets through.
 *
 * @param run the ID of the command that writes
 * @param cluster the ID of the source
 * @param segment of the last point that the keyspace has equalled; 0 before the first
 * @param millis the time of that point
 * @param revision the highest of its shards
 * @param frozen whether the source was frozen then; after a promotion, whether no write is lost
 */
record Marker(
    State state,
    String run,
    String cluster,
    long segment,
    long millis,
    long revision,
    boolean frozen) {
  static final Marker NONE = new Marker(State.CHANGING, "", "", 0, 0, 0, false);

  enum State {
    CHANGING,
    AT_POINT,
    PROMOTED
  }

  /** Reads the marker of a keyspace. The writer fails once another one has changed it. */
  static ImportWriter writer(RemoteKeyspace keyspace) {
    return new ImportWriter(keyspace, "standby", 1, _ -> {});
  }

  static Marker of(ImportWriter writer) {
    String[] words = writer.marker().split(" ", -1);
    return words.length < 8
        ? NONE
        : new Marker(
            State.valueOf(words[0]),
            words[1],
            words[2],
            Long.parseLong(words[3]),
            Long.parseLong(words[4]),
            Long.parseLong(words[5]),
            Boolean.parseBoolean(words[6]));
  }

  Marker in(State other) {
    return new Marker(other, run, cluster, segment, millis, revision, frozen);
  }

  Marker promoted(boolean hasEveryWrite) {
    return new Marker(State.PROMOTED, run, cluster, segment, millis, revision, hasEveryWrite);
  }

  /** Returns when it is committed, after all earlier steps. */
  void write(ImportWriter writer) {
    writer.mark(
        String.join(
            " ",
            state.name(),
            run,
            cluster,
            segment + " " + millis + " " + revision + " " + frozen,
            ""));
  }
}
