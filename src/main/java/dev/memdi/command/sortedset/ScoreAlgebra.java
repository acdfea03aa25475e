package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

    ReplyValue read(Words in, Keys keys) {
      ScoreAlgebra algebra = new ScoreAlgebra(in, keys, this, Output.MEMBERS);
      List<Scored> found = algebra.members();
      keys.spend(found.size());
      found.sort(Scored.ORDER);
      return Scored.reply(found, algebra.withScores);
    }

    ReplyValue store(Words in, Keys keys) {
      List<Scored> found = new ScoreAlgebra(in, keys, this, Output.KEY).members();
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
    MAX;

    /** An undefined sum is 0. An undefined {@code next} is neither less nor greater. */
    double of(double score, double next) {
      return switch (this) {
        case SUM -> orZero(score + next);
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

  private ScoreAlgebra(Words in, Keys keys, Operator operator, Output output) {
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
    while (at < in.size()) {
      at = option(in, at, output);
    }
    if (operator != Operator.DIFFERENCE) {
      // Redis adds scores from the smallest source on, and the order decides how a sum is rounded.
      sources.sort(Comparator.comparingLong(Source::size));
    }
  }

  /** {@code ZINTERCARD}. */
  static ReplyValue count(Words in, Keys keys) {
    return ReplyValue.integer(
        new ScoreAlgebra(in, keys, Operator.INTERSECTION, Output.COUNT).members().size());
  }

  /** Returns the position of the next option. */
  private int option(Words in, int at, Output output) {
    String option = in.option(at);
    boolean combines = operator != Operator.DIFFERENCE && output != Output.COUNT;
    if (option.equals("WEIGHTS") && combines && at + sources.size() < in.size()) {
      for (int i = 0; i < sources.size(); i++) {
        Source source = sources.get(i);
        double weight = in.real(at + 1 + i, "ERR weight value is not a float");
        sources.set(i, new Source(source.members, source.hasScores, source.size, weight));
      }
      return at + 1 + sources.size();
    }
    if (option.equals("AGGREGATE") && combines) {
      aggregation = in.choice(at + 1, Aggregation.values(), CommandException::syntax);
      return at + 2;
    }
    if (option.equals("LIMIT") && output == Output.COUNT) {
      limit = in.integer(at + 1, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
      return at + 2;
    }
    if (option.equals("WITHSCORES") && output == Output.MEMBERS) {
      withScores = true;
      return at + 1;
    }
    throw CommandException.syntax();
  }

  private List<Scored> members() {
    return switch (operator) {
      case UNION -> listed(union(sources));
      case INTERSECTION -> intersection();
      case DIFFERENCE -> listed(difference());
    };
  }

  private Map<Bytes, Double> union(List<Source> all) {
    Map<Bytes, Double> scores = new LinkedHashMap<>();
    for (Source source : all) {
      source.members.scan(
          null,
          null,
          false,
          each -> {
            scores.merge(each.name(), orZero(source.weighted(each.value())), aggregation::of);
            return true;
          });
    }
    return scores;
  }

  private List<Scored> intersection() {
    List<Scored> found = new ArrayList<>();
    Source smallest = sources.getFirst();
    List<Source> others = sources.subList(1, sources.size());
    smallest.members.scan(
        null,
        null,
        false,
        each -> {
          double score = orZero(smallest.weighted(each.value()));
          for (Source other : others) {
            Bytes value = other.members.get(each.name());
            if (value == null) {
              return true;
            }
            score = aggregation.of(score, other.weighted(value));
          }
          found.add(new Scored(each.name(), score));
          return found.size() != limit;
        });
    return found;
  }

  private Map<Bytes, Double> difference() {
    Map<Bytes, Double> left = union(sources.subList(0, 1));
    for (Source other : sources.subList(1, sources.size())) {
      if (other.size < left.size()) {
        other.members.scan(
            null,
            null,
            false,
            each -> {
              left.remove(each.name());
              return true;
            });
      } else {
        left.keySet().removeIf(member -> other.members.get(member) != null);
      }
    }
    return left;
  }

  private static List<Scored> listed(Map<Bytes, Double> scores) {
    List<Scored> members = new ArrayList<>(scores.size());
    scores.forEach((member, score) -> members.add(new Scored(member, score)));
    return members;
  }

  private static double orZero(double score) {
    return Double.isNaN(score) ? 0 : score;
  }
}
