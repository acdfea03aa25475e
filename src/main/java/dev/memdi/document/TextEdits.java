package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Collects changes of values as replacements of text. All refer to the unchanged document, and
 * together they keep it valid. A change within a replaced or removed value is dropped.
 */
public final class TextEdits {
  private static final Bytes COMMA = Bytes.utf8(",");
  private static final Bytes COLON = Bytes.utf8(":");
  private static final int STEPS_PER_EDIT = 32;

  /** Replaces the bytes from {@code from} on and before {@code to}. */
  public record Edit(int from, int to, Bytes text) {
    public int growth() {
      return text.length() - (to - from);
    }
  }

  private final DocumentBudget budget;
  private final List<Edit> edits = new ArrayList<>();

  public TextEdits(DocumentBudget budget) {
    this.budget = budget;
  }

  /** The distinct values that lie in none of the others, in the order of the text. */
  public static List<JsonValue> outermost(List<JsonValue> values) {
    List<JsonValue> sorted = new ArrayList<>(values);
    sorted.sort(Comparator.comparingInt(JsonValue::start));
    List<JsonValue> outer = new ArrayList<>();
    for (JsonValue value : sorted) {
      if (outer.isEmpty() || value.start() >= outer.getLast().end()) {
        outer.add(value);
      }
    }
    return outer;
  }

  public void replace(JsonValue value, Bytes compact) {
    add(value.start(), value.end(), compact);
  }

  /** Removes all children of a container. */
  public void clear(JsonValue container) {
    add(container.start() + 1, container.end() - 1, Bytes.EMPTY);
  }

  /** Removes the elements outside a range of valid indexes, which includes both. */
  public void trim(JsonValue array, int first, int last) {
    add(array.start() + 1, Objects.requireNonNull(array.element(first)).start(), Bytes.EMPTY);
    add(Objects.requireNonNull(array.element(last)).end(), array.end() - 1, Bytes.EMPTY);
  }

  /**
   * Removes {@link #outermost} values below the root, each with one comma. All removals from one
   * container must be in one call. Returns whether the container of the last value becomes empty.
   */
  public boolean remove(List<JsonValue> values) {
    int newFirst = -1; // the child that has become the first of its container
    boolean isEmptied = false;
    for (JsonValue value : values) {
      boolean isFirst = value.entryStart() == newFirst || value.isFirst();
      isEmptied = isFirst && value.isLast();
      if (isFirst) {
        newFirst = isEmptied ? value.end() : value.end() + 1;
        add(value.entryStart(), newFirst, Bytes.EMPTY);
      } else {
        add(value.entryStart() - 1, value.end(), Bytes.EMPTY);
      }
    }
    return isEmptied;
  }

  /** Inserts elements, which have commas between them, at an index from 0 to the array's size. */
  public void insert(JsonValue array, int index, Bytes elements) {
    if (index < array.size()) {
      int at = Objects.requireNonNull(array.element(index)).start();
      add(at, at, elements);
      add(at, at, COMMA);
    } else {
      append(array, index == 0 ? Bytes.EMPTY : COMMA, elements);
    }
  }

  /** Adds a member with a new name. {@code isOnly} tells that no member will precede it. */
  public void addMember(JsonValue object, boolean isOnly, Bytes quotedName, Bytes compact) {
    append(object, isOnly ? Bytes.EMPTY : COMMA, quotedName, COLON, compact);
  }

  /** Inserts texts before the closing quote or bracket of a value. */
  public void append(JsonValue value, Bytes... texts) {
    for (Bytes text : texts) {
      add(value.end() - 1, value.end() - 1, text);
    }
  }

  /** The edits in the order of the text, without overlaps. */
  public List<Edit> inOrder() {
    edits.sort(Comparator.comparingInt(Edit::from)); // stable, so insertions keep their order
    List<Edit> outer = new ArrayList<>(edits.size());
    for (Edit edit : edits) {
      if (outer.isEmpty() || edit.from >= outer.getLast().to) {
        outer.add(edit);
      }
    }
    return outer;
  }

  private void add(int from, int to, Bytes text) {
    if (from < to || !text.isEmpty()) {
      budget.work(STEPS_PER_EDIT);
      budget.hold(DocumentBudget.ITEM_BYTES);
      edits.add(new Edit(from, to, text));
    }
  }
}
