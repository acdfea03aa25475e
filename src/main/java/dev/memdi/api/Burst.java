package dev.memdi.api;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch of writes for one shard, encoded once at the edge and copied unchanged to every replica's
 * log. It takes {@code count} consecutive log indices, one for each write, so that each write has a
 * revision of its own.
 *
 * @param parts its bytes, in order. A large value of a write is a part by itself, so the request,
 *     the log and the decoded write share one array. Equality ignores this division
 */
@Internal
public record Burst(int count, List<Bytes> parts) {
  public Burst {
    if (count < 1) {
      throw new IllegalArgumentException("a burst holds at least one write: " + count);
    }
    parts = List.copyOf(parts);
  }

  public Burst(int count, Bytes bytes) {
    this(count, List.of(bytes));
  }

  /** The number of its bytes. */
  public int size() {
    int size = 0;
    for (int i = 0; i < parts.size(); i++) {
      size += parts.get(i).length();
    }
    return size;
  }

  /** All its bytes, which are copied if it has several parts. */
  public Bytes bytes() {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    ByteBuffer all = ByteBuffer.allocate(size());
    parts.forEach(part -> all.put(part.array()));
    return Bytes.wrap(all.array());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Burst that
        && count == that.count
        && (parts.equals(that.parts) || bytes().equals(that.bytes()));
  }

  @Override
  public int hashCode() {
    return 31 * count + size();
  }
}
