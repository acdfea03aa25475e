package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.table.ElementReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a partition at one point in time, page by page, while writes continue: first all
 * values, then all collections. Not thread-safe.
 */
public final class PartitionSnapshot {
  /**
   * @param collections whether the entries have a {@link CollectionPart} each, instead of a value
   */
  public record Page(List<Result.Entry> entries, boolean collections, boolean last) {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /** A collection of which only the first elements were returned, up to {@code last}. */
  private record Unfinished(Key key, Version header, ElementReader reader, Bytes last) {}

  private final KeyTable.View view;
  private final long madeAtMillis;
  private final long pageBytes;
  private final boolean showsSiblings;
  private Optional<Key> after = Optional.empty();
  private boolean collections;
  private Optional<Unfinished> unfinished = Optional.empty();
  private List<Result.Entry> entries = new ArrayList<>();
  private long bytes;

  /**
   * @param pageBytes the size at which a page ends
   * @param showsSiblings see {@link VisibleVersions#of}
   */
  public PartitionSnapshot(
      KeyTable.View view, long madeAtMillis, long pageBytes, boolean showsSiblings) {
    this.view = view;
    this.madeAtMillis = madeAtMillis;
    this.pageBytes = pageBytes;
    this.showsSiblings = showsSiblings;
  }

  /** The next keys, without those that had expired when the snapshot was taken. */
  public Page next() {
    entries = new ArrayList<>();
    bytes = 0;
    unfinished.ifPresent(each -> add(each.key(), each.header(), each.reader(), each.last()));
    boolean ofCollections = collections;
    boolean over = !isFull() && !scan() && unfinished.isEmpty();
    if (over && !collections) {
      collections = true;
      after = Optional.empty();
      return new Page(entries, false, false);
    }
    return new Page(entries, ofCollections, over);
  }

  /** Whether its methods wait for a storage engine. */
  public boolean mayBlock() {
    return view instanceof VersionTable.Contents rows && rows.pinned() != null;
  }

  public void release() {
    view.release();
  }

  private boolean isFull() {
    return bytes >= pageBytes || unfinished.isPresent();
  }

  /** Returns whether keys are left. */
  private boolean scan() {
    boolean[] more = {false};
    view.scan(
        after,
        (row, versions) -> {
          if (TableKeys.isElement(row)) {
            return false;
          }
          more[0] = isFull();
          if (!more[0]) {
            after = Optional.of(row);
            VisibleVersions.of(versions, madeAtMillis, showsSiblings).stream()
                .findFirst()
                .filter(version -> version.isHeader() == collections)
                .ifPresent(version -> add(TableKeys.owner(row), version));
          }
          return !more[0];
        });
    return more[0];
  }

  private void add(Key key, Version version) {
    if (version.isHeader()) {
      ElementReader reader = ElementCells.reader(view, key, version.header().orElseThrow().type());
      if (!reader.isEmpty()) {
        add(key, version, reader, null);
      }
    } else {
      add(key, version, version.value());
    }
  }

  private void add(Key key, Version version, Bytes value) {
    Result.Entry entry =
        new Result.Entry(
            key, value, new Revision(version.stamp()), KeyReader.ttl(version, madeAtMillis));
    entries.add(entry);
    bytes += SizeEstimate.of(entry);
  }

  /** Adds as many elements as there is space for. */
  private void add(Key key, Version header, ElementReader reader, @Nullable Bytes last) {
    ElementQuery all = new ElementQuery.Page(Optional.ofNullable(last), Integer.MAX_VALUE);
    Result.Elements found =
        (Result.Elements) reader.read(all, Math.max(1, pageBytes - bytes), Long.MAX_VALUE);
    CollectionPart part =
        new CollectionPart(header.header().orElseThrow().type(), last == null, found.elements());
    add(key, header, part.toBytes());
    unfinished =
        found.more()
            ? Optional.of(new Unfinished(key, header, reader, found.elements().getLast().name()))
            : Optional.empty();
  }
}
