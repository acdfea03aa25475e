package dev.memdi.api;

import java.util.List;

/**
 * A Redis command with all that its result depends on besides the data. So every replica that runs
 * it gets the same result.
 *
 * @param words the name of the command and its arguments
 * @param keyPositions which of the arguments are keys, ascending
 * @param database see {@link Database}
 * @param epochMillis the Unix time at which the command arrived
 * @param seed for random choices
 * @param level the {@linkplain ClusterView.Node#level feature level} whose behaviour it has
 * @param touches false under {@code CLIENT NO-TOUCH}, which needs feature level 12
 */
public record CommandCall(
    List<Bytes> words,
    List<Integer> keyPositions,
    int database,
    long epochMillis,
    long seed,
    int level,
    boolean touches) {
  public CommandCall {
    words = List.copyOf(words);
    keyPositions = List.copyOf(keyPositions);
    int before = 0;
    for (int i = 0; i < keyPositions.size(); i++) {
      if (keyPositions.get(i) <= before) {
        throw new IllegalArgumentException("the positions of keys must ascend: " + keyPositions);
      }
      before = keyPositions.get(i);
    }
    if (before == 0 || before >= words.size()) {
      throw new IllegalArgumentException("a command needs keys among its arguments");
    }
    if (database < 0 || database >= Database.COUNT) {
      throw new IllegalArgumentException("there is no database " + database);
    }
  }

  /** A command that counts as a use of its keys. */
  public CommandCall(
      List<Bytes> words,
      List<Integer> keyPositions,
      int database,
      long epochMillis,
      long seed,
      int level) {
    this(words, keyPositions, database, epochMillis, seed, level, true);
  }

  @Internal
  public CommandCall withoutTouch() {
    return new CommandCall(words, keyPositions, database, epochMillis, seed, level, false);
  }

  /** The argument at that position as a key. */
  public Key key(int at) {
    return Database.key(database, words.get(at));
  }

  public List<Key> keys() {
    if (keyPositions.size() == 1) {
      return List.of(key(keyPositions.getFirst()));
    }
    return keyPositions.stream().map(this::key).toList();
  }
}
