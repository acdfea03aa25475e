package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The attributes in braces behind one clause, or behind {@code KNN}. */
final class ClauseAttributes {
  double weight = 1;
  int efRuntime;
  @Nullable Bytes distanceName;
  private @Nullable Integer slop;
  private @Nullable Boolean inOrder;
  private final QueryScanner in;
  private final Supplier<Bytes> newDistanceName;

  ClauseAttributes(QueryScanner in, Supplier<Bytes> newDistanceName) {
    this.in = in;
    this.newDistanceName = newDistanceName;
  }

  /** Reads the value of an attribute of {@code KNN}. */
  void ofKnn(String name) {
    switch (name) {
      case "EF_RUNTIME", "SEARCH_WINDOW_SIZE" -> efRuntime = in.count(1);
      case "AS", "YIELD_DISTANCE_AS" -> distanceName = newDistanceName.get();
      // These only choose Redis' strategy.
      case "HYBRID_POLICY", "USE_SEARCH_HISTORY" -> in.keyword("a policy");
      case "BATCH_SIZE", "SEARCH_BUFFER_CAPACITY" -> in.count(1);
      case "EPSILON", "SHARD_K_RATIO" -> in.nonNegative();
      default -> throw in.unsupported("the KNN attribute " + name);
    }
  }

  /** Reads the value of an attribute of any other clause. */
  void ofClause(String name, boolean isRange) {
    switch (name) {
      case "WEIGHT" -> {
        weight = in.nonNegative();
        if (Double.isInfinite(weight)) {
          throw in.error("expected a finite weight");
        }
      }
      case "SLOP" -> {
        int words = in.count(-1);
        slop = words < 0 ? Proximity.ANY.slop() : words;
      }
      case "INORDER" -> inOrder = flag();
      case "PHONETIC" -> {
        if (flag()) {
          throw in.unsupported("phonetic matching");
        }
      }
      default -> {
        if (isRange && name.equals("YIELD_DISTANCE_AS")) {
          distanceName = newDistanceName.get();
        } else if (isRange && name.equals("EPSILON")) {
          in.nonNegative(); // ranges are exact, which satisfies any tolerance
        } else {
          throw in.unsupported("the attribute $" + name + " on this clause");
        }
      }
    }
  }

  private boolean flag() {
    return switch (in.keyword("true or false")) {
      case "TRUE", "1" -> true;
      case "FALSE", "0" -> false;
      default -> throw in.error("expected true or false");
    };
  }

  /** Applies {@code $slop} and {@code $inorder}, which concern only clauses of several words. */
  QueryNode near(QueryNode clause) {
    if (slop == null && inOrder == null) {
      return clause;
    }
    return switch (clause) {
      case QueryNode.And all -> near(all, Proximity.ANY);
      case QueryNode.Near(var all, var proximity) -> near(all, proximity);
      case QueryNode.Phrase phrase -> near(phrase.anywhere(), new Proximity(0, true));
      default -> clause;
    };
  }

  private QueryNode near(QueryNode.And all, Proximity otherwise) {
    return new QueryNode.Near(
        all,
        new Proximity(
            Objects.requireNonNullElse(slop, otherwise.slop()),
            Objects.requireNonNullElse(inOrder, otherwise.inOrder())));
  }
}
