package dev.memdi.routing.guard;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.SetRun;
import java.util.Arrays;

/** The names and values of a pipeline's sets, as positions in the bytes that a client has sent. */
public final class PlainSets {
  private static final int FIELDS = 4;

  private final byte[] array;
  private int[] places;
  private int count;

  /** Shares {@code array}, whose sets must not change afterwards. */
  public PlainSets(byte[] array, int expected) {
    this.array = array;
    this.places = new int[FIELDS * Math.max(1, expected)];
  }

  public void add(int nameAt, int nameLength, int valueAt, int valueLength) {
    int at = FIELDS * count++;
    if (at == places.length) {
      places = Arrays.copyOf(places, 4 * at);
    }
    places[at] = nameAt;
    places[at + 1] = nameLength;
    places[at + 2] = valueAt;
    places[at + 3] = valueLength;
  }

  public int count() {
    return count;
  }

  public byte[] array() {
    return array;
  }

  public int nameAt(int set) {
    return places[FIELDS * set];
  }

  public int nameLength(int set) {
    return places[FIELDS * set + 1];
  }

  int valueAt(int set) {
    return places[FIELDS * set + 2];
  }

  int valueLength(int set) {
    return places[FIELDS * set + 3];
  }

  /** The position behind the value of a set. */
  public int end(int set) {
    return valueAt(set) + valueLength(set);
  }

  void addTo(SetRun.Builder run, Bytes prefix, int set) {
    run.add(prefix, array, nameAt(set), nameLength(set), valueAt(set), valueLength(set));
  }

  /** A name has the same slot in each database. */
  int shardOf(int set, int shards) {
    return shards == 1
        ? 0
        : HashSlot.shardOf(HashSlot.of(array, nameAt(set), nameAt(set) + nameLength(set)), shards);
  }

  public boolean areOfOneShard(int shards) {
    int first = count > 1 && shards > 1 ? shardOf(0, shards) : -1;
    for (int set = 1; first >= 0 && set < count; set++) {
      if (shardOf(set, shards) != first) {
        return false;
      }
    }
    return true;
  }

  public Bytes name(int set) {
    return Bytes.copyOf(array, nameAt(set), nameAt(set) + nameLength(set));
  }

  public Bytes value(int set) {
    return Bytes.copyOf(array, valueAt(set), end(set));
  }
}
