package dev.memdi.command.list;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A list: its values by their positions, which have gaps for later inserts. */
public final class ListView {
  private static final long GAP = 1 << 16;

  private final CollectionView collection;
  private final CollectionView.Part values;

  public ListView(Keys keys, Key key) {
    this.collection = keys.collection(key, CollectionType.LIST);
    this.values = collection.part(0);
  }

  public long size() {
    return values.size();
  }

  public void push(boolean left, Bytes value) {
    Element end = values.first(null, null, !left);
    values.put(name(end == null ? 0 : position(end.name()) + (left ? -GAP : GAP)), value);
  }

  public @Nullable Bytes pop(boolean left) {
    Element end = values.first(null, null, !left);
    return end == null ? null : values.remove(end.name());
  }

  public void changed(Cause cause) {
    collection.changed(cause);
  }

  private static Bytes name(long position) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(position ^ Long.MIN_VALUE).array());
  }

  private static long position(Bytes name) {
    return ByteBuffer.wrap(name.array()).getLong() ^ Long.MIN_VALUE;
  }
}
