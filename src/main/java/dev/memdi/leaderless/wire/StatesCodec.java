package dev.memdi.leaderless.wire;

import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Range;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;

/** Encodes the states of keys. */
public final class StatesCodec {
  private StatesCodec() {}

  public static void write(Put put, ByteWriter out) {
    DotSetCodec.write(put.versionVector(), out);
    writeItems(put.items(), out);
  }

  public static Put readPut(ByteReader in) {
    return new Put(DotSetCodec.read(in), readItems(in));
  }

  public static void write(Page page, ByteWriter out) {
    DotSetCodec.write(page.versionVector(), out);
    out.putVarint(page.open().size());
    for (Range range : page.open()) {
      out.putBytes(range.last().bytes());
      DotSetCodec.write(range.seen(), out);
    }
    out.putOptional(page.after(), out::putKey);
    out.putOptional(page.last(), out::putKey);
    writeItems(page.items(), out);
  }

  public static Page readPage(ByteReader in) {
    var vector = DotSetCodec.read(in);
    List<Range> open = in.takeList("ranges", () -> new Range(in.takeKey(), DotSetCodec.read(in)));
    return new Page(
        vector, open, in.takeOptional(in::takeKey), in.takeOptional(in::takeKey), readItems(in));
  }

  private static void writeItems(List<Put.Item> items, ByteWriter out) {
    VersionsCodec all = new VersionsCodec();
    out.putVarint(items.size());
    for (Put.Item item : items) {
      out.putBytes(item.key().bytes());
      List<Version> versions = item.state().versions();
      all.write(versions, out);
      DotSetCodec.write(item.state().open(), out);
      boolean isPlain = item.brings().equals(written(versions));
      out.putBoolean(isPlain);
      if (!isPlain) {
        DotSetCodec.write(item.brings(), out);
      }
    }
  }

  /** The dots that the state of a key brings if it has changed once. */
  private static DotSet written(List<Version> versions) {
    return versions.size() == 1 ? DotSet.of(versions.getFirst().dot()) : DotSet.NONE;
  }

  private static List<Put.Item> readItems(ByteReader in) {
    VersionsCodec all = new VersionsCodec();
    int count = in.takeCount("keys");
    List<Put.Item> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Key key = in.takeKey();
      List<Version> versions = all.read(in);
      KeyVersions state = new KeyVersions(versions, DotSetCodec.read(in));
      DotSet brings = in.takeBoolean() ? written(versions) : DotSetCodec.read(in);
      items.add(new Put.Item(key, state, brings));
    }
    return items;
  }

  /** All versions of a key. */
  public static void write(List<Version> versions, ByteWriter out) {
    new VersionsCodec().write(versions, out);
  }

  public static List<Version> readVersions(ByteReader in) {
    return new VersionsCodec().read(in);
  }

  /** Like {@link #readVersions}, but long values are empty. */
  public static List<Version> readWithoutValues(ByteReader in) {
    return new VersionsCodec().withoutValues().read(in);
  }
}
