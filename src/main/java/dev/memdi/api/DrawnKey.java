package dev.memdi.api;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * One of {@code among} stored keys, each of which had the same chance.
 *
 * @param key empty if it has expired, is deleted or is forbidden. Drawing again keeps the chances
 *     of the other keys equal
 */
@Internal
public record DrawnKey(long among, Optional<Key> key) {
  public static final DrawnKey NONE = new DrawnKey(0, Optional.empty());

  public static DrawnKey among(List<Key> keys, long seed) {
    return keys.isEmpty()
        ? NONE
        : new DrawnKey(keys.size(), Optional.of(keys.get((int) rank(seed, keys.size()))));
  }

  /** The rank that a seed draws among that many keys; 0 if there are none. */
  public static long rank(long seed, long among) {
    return among == 0 ? 0 : new SplittableRandom(seed + among).nextLong(among);
  }

  /**
   * Draws among the keys of several draws. These may have had the same seed: a rank among another
   * number of keys is independent of theirs.
   */
  public static DrawnKey join(List<DrawnKey> parts, long seed) {
    long among = parts.stream().mapToLong(DrawnKey::among).sum();
    long rank = rank(seed, among);
    for (DrawnKey part : parts) {
      rank -= part.among;
      if (rank < 0) {
        return new DrawnKey(among, part.key);
      }
    }
    return NONE;
  }

  public DrawnKey filter(Predicate<Key> counts) {
    return new DrawnKey(among, key.filter(counts));
  }
}
