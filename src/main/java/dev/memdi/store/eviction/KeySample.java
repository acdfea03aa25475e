package dev.memdi.store.eviction;

import dev.memdi.api.Bytes;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Shows how cold the keys of a shard are. The leaders of a keyspace exchange samples, so that the
 * shards with the coldest keys evict.
 *
 * @param keys the number of keys that the policy may evict
 * @param bytes about how much these hold
 * @param worths those of a few keys, as {@link Victims} orders them
 */
public record KeySample(EvictionPolicy policy, long keys, long bytes, List<Long> worths) {
  /** The part of a keyspace that counts as cold. Redis' best of five samples finds as much. */
  private static final double COLD = 0.2;

  /**
   * What one shard evicts.
   *
   * @param worth it keeps the keys that are worth more
   * @param factor for its part of the excess: 1 if its keys are as cold as the others
   */
  public record Cutoff(long worth, double factor) {
    public static final Cutoff NONE = new Cutoff(Long.MAX_VALUE, 1);
  }

  private record Point(long worth, double weight) {}

  /** This sample after some time, in which keys get more idle, and TTLs shorter. */
  public KeySample after(long millis) {
    return policy.isLfu()
        ? this
        : new KeySample(policy, keys, bytes, worths.stream().map(it -> it - millis).toList());
  }

  /** The cutoff of this sample's shard, which is one of {@code all}. */
  public Cutoff among(List<KeySample> all, ToLongFunction<KeySample> weight) {
    List<Point> points = new ArrayList<>();
    for (KeySample sample : all) {
      double each = (double) Math.max(1, weight.applyAsLong(sample)) / sample.worths.size();
      sample.worths.forEach(worth -> points.add(new Point(worth, each)));
    }
    points.sort(Comparator.comparingLong(Point::worth));
    double total = points.stream().mapToDouble(Point::weight).sum();
    double cold = 0;
    long last = Long.MIN_VALUE;
    for (Point point : points) {
      if (cold >= COLD * total && point.worth > last) {
        break;
      }
      cold += point.weight;
      last = point.worth;
    }
    long limit = last;
    long own = worths.stream().filter(worth -> worth <= limit).count();
    return new Cutoff(limit, own == 0 ? 0 : own * total / (worths.size() * cold));
  }

  public Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    out.putText(policy.text());
    out.putVarint(keys);
    out.putVarint(bytes);
    out.putList(worths, out::putSigned);
    return out.toBytes();
  }

  public static KeySample read(Bytes encoded) {
    ByteReader in = new ByteReader(encoded);
    return new KeySample(
        EvictionPolicy.of(in.takeText()).orElse(EvictionPolicy.NOEVICTION),
        in.takeVarint(),
        in.takeVarint(),
        in.takeList("worths", in::takeSigned));
  }
}
