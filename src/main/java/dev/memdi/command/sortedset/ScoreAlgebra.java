package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.PartAlgebra;
import dev.memdi.command.Sorting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;

/** One union, intersection or difference of sorted sets. Members of plain sets have the score 1. */
final class ScoreAlgebra {
  /** How the sources are combined. */
  enum Operator {
    UNION(Cause.ZUNIONSTORE),
    INTERSECTION(Cause.ZINTERSTORE),
    DIFFERENCE(Cause.ZDIFFSTORE);

    private final Cause cause;

    Operator(Cause cause) {
      this.cause = cause;
    }

    ReplyValue read(Arguments in, Keys keys) {
      ScoreAlgebra algebra = new ScoreAlgebra(in, keys, this, Output.MEMBERS);
      ScoredList found = algebra.members();
      keys.spend(found.size());
      return Scored.reply(found.in(found.byScore(found.byName())), algebra.withScores);
    }

    ReplyValue store(Arguments in, Keys keys) {
      ScoreAlgebra algebra = new ScoreAlgebra(in, keys, this, Output.KEY);
      List<Scored> found =
          this == UNION && !keys.allowsLargeData() ? algebra.unionInOldOrder() : algebra.members();
      return SortedSetView.store(keys, in.key(1), found, cause);
    }
  }

  private enum Output {
    MEMBERS,
    KEY,
    COUNT
  }

  private enum Aggregation {
    SUM,
    MIN,
    MAX,
    /** The sum of the weights. */
    COUNT;

    /** An undefined sum is 0. An undefined {@code next} is neither less nor greater. */
    double of(double score, double next) {
      return switch (this) {
        case SUM, COUNT -> orZero(score + next);
        case MIN -> next < score ? next : score;
        case MAX -> next > score ? next : score;
      };
    }
  }

  private record Source(CollectionView.Part members, boolean hasScores, long size, double weight) {
    double weighted(Bytes value) {
      return weight * (hasScores ? Scores.decode(value) : 1);
    }
  }

  private final List<Source> sources = new ArrayList<>();
  private final Operator operator;
  private Aggregation aggregation = Aggregation.SUM;
  private boolean withScores;
  private long limit;

  private ScoreAlgebra(Arguments in, Keys keys, Operator operator, Output output) {
    this.operator = operator;
    int at = output == Output.KEY ? 2 : 1;
    long count = in.integer(at++);
    if (count < 1) {
      throw new CommandException(
          "ERR at least 1 input key is needed for '" + in.command() + "' command");
    }
    if (count > in.size() - at) {
      throw CommandException.syntax();
    }
    while (sources.size() < count) {
      Key key = in.key(at++);
      boolean isSet = keys.collectionType(key) == CollectionType.SET;
      CollectionView.Part members =
          keys.collection(key, isSet ? CollectionType.SET : CollectionType.SORTED_SET).part(0);
      sources.add(new Source(members, !isSet, members.size(), 1));
    }
    readOptions(in, at, output);
    if (aggregation == Aggregation.COUNT) {
      sources.replaceAll(it -> new Source(it.members, false, it.size, it.weight));
    }
    if (operator != Operator.DIFFERENCE) {
      // Redis adds scores from the smallest source on, and the order decides how a sum is rounded.
      sources.sort(Comparator.comparingLong(Source::size));
    }
  }

  /** {@code ZINTERCARD}. */
  static ReplyValue count(Arguments in, Keys keys) {
    return ReplyValue.integer(
        new ScoreAlgebra(in, keys, Operator.INTERSECTION, Output.COUNT).members().size());
  }

  private void readOptions(Arguments in, int from, Output output) {
    boolean combines = operator != Operator.DIFFERENCE && output != Output.COUNT;
    for (int at = from; at < in.size(); ) {
      String option = in.option(at++);
      if (option.equals("WEIGHTS") && combines && at + sources.size() <= in.size()) {
        for (int i = 0; i < sources.size(); i++) {
          Source source = sources.get(i);
          double weight = in.real(at++, "ERR weight value is not a float");
          sources.set(i, new Source(source.members, source.hasScores, source.size, weight));
        }
      } else if (option.equals("AGGREGATE") && combines) {
        aggregation = in.choice(at++, Aggregation.values(), CommandException::syntax);
        if (aggregation == Aggregation.COUNT && !in.hasNewOptions()) {
          throw CommandException.syntax();
        }
      } else if (option.equals("LIMIT") && output == Output.COUNT) {
        limit = in.integer(at++, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
      } else if (option.equals("WITHSCORES") && output == Output.MEMBERS) {
        withScores = true;
      } else {
        throw CommandException.syntax();
      }
    }
  }

  /** In the order of the members. */
  private ScoredList members() {
    return switch (operator) {
      case UNION -> union(_ -> {});
      case INTERSECTION -> intersection();
      case DIFFERENCE -> difference();
    };
  }

  /** Reports the first source of each member. */
  private ScoredList union(IntConsumer firstSources) {
    ScoredList found = new ScoredList();
    PartAlgebra.merge(
        parts(),
        (each, source) -> {
          double score = orZero(sources.get(source).weighted(each.value()));
          if (found.merge(each.name(), score, aggregation::of)) {
            firstSources.accept(source);
          }
        });
    return found;
  }

  /** Source by source. In an old log, the work of storing the members depends on this order. */
  private List<Scored> unionInOldOrder() {
    List<Integer> firstSources = new ArrayList<>();
    ScoredList found = union(firstSources::add);
    int[] order = Sorting.indexes(found.size());
    Sorting.byNumber(order, firstSources::get);
    return found.in(order);
  }

  private ScoredList intersection() {
    ScoredList found = new ScoredList();
    PartAlgebra.intersection(
        parts(),
        (each, values) -> {
          double score = orZero(sources.getFirst().weighted(each.value()));
          for (int i = 0; i < values.length; i++) {
            score = aggregation.of(score, sources.get(i + 1).weighted(values[i]));
          }
          found.add(new Scored(each.name(), score));
          return found.size() != limit;
        });
    return found;
  }

  private ScoredList difference() {
    ScoredList found = new ScoredList();
    PartAlgebra.difference(
        parts(),
        at -> sources.get(at).size,
        each -> found.add(new Scored(each.name(), sources.getFirst().weighted(each.value()))));
    return found;
  }

  private List<CollectionView.Part> parts() {
    return sources.stream().map(Source::members).toList();
  }

  private static double orZero(double score) {
    return Double.isNaN(score) ? 0 : score;
  }
}
