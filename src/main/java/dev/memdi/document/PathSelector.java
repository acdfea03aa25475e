package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.function.Predicate;

/** Selects children of an object or an array. */
sealed interface PathSelector {
  PathSelector WILDCARD = new Matching((child, root) -> true);

  /** Visits the selected children. Stops and returns false once the visitor does. */
  boolean select(JsonValue parent, JsonValue root, Predicate<JsonValue> visitor);

  record Name(Bytes quoted) implements PathSelector {
    @Override
    public boolean select(JsonValue parent, JsonValue root, Predicate<JsonValue> visitor) {
      JsonValue member = parent.member(quoted);
      return member == null || visitor.test(member);
    }
  }

  record Index(long index) implements PathSelector {
    @Override
    public boolean select(JsonValue parent, JsonValue root, Predicate<JsonValue> visitor) {
      JsonValue element = parent.element(index);
      return element == null || visitor.test(element);
    }
  }

  /** The end is exclusive, and negative bounds count from the array's end. */
  record Slice(long from, long to, long step) implements PathSelector {
    @Override
    public boolean select(JsonValue parent, JsonValue root, Predicate<JsonValue> visitor) {
      long index = from < 0 ? Math.max(0, from + parent.size()) : from;
      long end = to < 0 ? to + parent.size() : to;
      JsonValue element = index < end ? parent.element(index) : null;
      while (element != null && visitor.test(element)) {
        index += step;
        element = index < end ? element.sibling(step) : null;
      }
      return element == null;
    }
  }

  record Matching(PathFilter filter) implements PathSelector {
    @Override
    public boolean select(JsonValue parent, JsonValue root, Predicate<JsonValue> visitor) {
      JsonValue child = parent.first();
      while (child != null && (!filter.accepts(child, root) || visitor.test(child))) {
        child = child.next();
      }
      return child == null;
    }
  }
}
