package dev.memdi.table.layered;

import dev.memdi.table.OrderedCells;
import dev.memdi.table.Pieces;
import dev.memdi.table.Table;
import java.util.List;
import java.util.stream.Stream;

/** The contents of a {@link LayeredTable} at one moment. Its reads wait for the disk. */
public final class LayeredView implements Table.View {
  private final LayeredStore.View rows;

  LayeredView(LayeredStore.View rows) {
    this.rows = rows;
  }

  /** The contents of a store that nothing writes to, overlaid with its delta. */
  public static LayeredView of(Delta delta) {
    return new LayeredView(new LayeredStore.View(delta, delta.store().store()));
  }

  /** The counters of a table's delta. */
  static List<Long> counters(Size keys, Size elements, List<Long> ttls) {
    var sizes = Stream.of(keys.count(), keys.weight(), elements.count(), elements.weight());
    return Stream.concat(sizes, ttls.stream()).toList();
  }

  public Delta delta() {
    return rows.delta();
  }

  Size keySize() {
    return new Size(delta().counters().get(0), delta().counters().get(1));
  }

  List<Long> ttls() {
    return delta().counters().subList(4, delta().counters().size());
  }

  Size elementSize() {
    return new Size(delta().counters().get(2), delta().counters().get(3));
  }

  @Override
  public OrderedCells keys() {
    return new SizedCells(
        rows.rows(RowKind.KEY), prefix -> prefix.length == 0 ? keySize() : null, null);
  }

  @Override
  public OrderedCells elements() {
    return LayeredElements.cells(
        rows.rows(RowKind.ELEMENT), rows.rows(RowKind.SIZE), elementSize(), null);
  }

  @Override
  public Pieces keyPieces(int bytes) {
    return new ScannedPieces(keys(), keySize().weight(), bytes);
  }

  @Override
  public Pieces elementPieces(int bytes) {
    return new ScannedPieces(elements(), elementSize().weight(), bytes);
  }

  @Override
  public void release() {
    rows.release();
  }
}
