package dev.memdi.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A reply as it came over the wire.
 *
 * @param kind the first byte, such as {@code :}; a quotation mark for a string that is not null
 * @param text the line or the string; for an aggregate, its announced length
 */
public record WireReply(char kind, String text, List<WireReply> items) {
  /** With its items in order, for replies whose order is open. A group of items stays together. */
  public WireReply sorted(int group) {
    List<List<WireReply>> groups = new ArrayList<>();
    for (int i = 0; i < items.size(); i += group) {
      groups.add(items.subList(i, Math.min(items.size(), i + group)));
    }
    groups.sort(Comparator.comparing(Object::toString));
    return new WireReply(kind, text, groups.stream().flatMap(List::stream).toList());
  }

  /** Without the strings and numbers, for replies that are random. Errors keep their text. */
  public WireReply shape() {
    boolean keeps =
        kind == '-' || !items.isEmpty() || ("$*".indexOf(kind) >= 0 && text.equals("-1"));
    return new WireReply(kind, keeps ? text : "", items.stream().map(WireReply::shape).toList());
  }

  @Override
  public String toString() {
    return kind + text + (items.isEmpty() ? "" : items.toString());
  }
}
