package dev.memdi;

import static dev.memdi.CommandAccess.bytes;
import static dev.memdi.CommandAccess.integer;
import static dev.memdi.CommandAccess.items;
import static dev.memdi.CommandAccess.present;
import static dev.memdi.CommandAccess.seconds;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * A view of {@link KeyValues} for keys that hold a sorted set of the Redis protocol. Members are in
 * the order of their scores, and then of their bytes. Ranks start at 0, and -1 is the last one.
 * Methods are refused if the key holds something else, and in a leaderless keyspace.
 */
public final class SortedSets {
  /** A member of a sorted set with its score. */
  public record Member(Bytes name, double score) {}

  private final CommandAccess commands;

  SortedSets(KeyValues store) {
    this.commands = new CommandAccess(store);
  }

  /** Adds a member or changes its score. Returns false if the set had it. */
  public CompletionStage<Boolean> add(Key key, Bytes member, double score) {
    return addAll(key, Map.of(member, score)).thenApply(added -> added > 0);
  }

  /** Adds members or changes their scores. Returns how many of them the set did not have. */
  public CompletionStage<Long> addAll(Key key, Map<Bytes, Double> scores) {
    var pairs = scores.entrySet().stream().map(it -> List.of(it.getValue(), it.getKey())).toList();
    return pairs.isEmpty()
        ? size(key).thenApply(size -> 0L)
        : commands.write(CommandAccess::integer, "ZADD", key, pairs);
  }

  /** Adds {@code delta} to a score and returns the new one. An absent member counts as 0. */
  public CompletionStage<Double> increment(Key key, Bytes member, double delta) {
    return commands.write(SortedSets::number, "ZINCRBY", key, delta, member);
  }

  /** Removes a member. Returns false if the set did not have it. */
  public CompletionStage<Boolean> remove(Key key, Bytes member) {
    return commands.write(removed -> integer(removed) > 0, "ZREM", key, member);
  }

  /** Removes the members with a score from {@code min} to {@code max}. Returns their number. */
  public CompletionStage<Long> removeByScore(Key key, double min, double max) {
    return commands.write(CommandAccess::integer, "ZREMRANGEBYSCORE", key, min, max);
  }

  /** Returns the score of a member. */
  public CompletionStage<Optional<Double>> score(Key key, Bytes member) {
    return commands.read(score -> present(score).map(SortedSets::number), "ZSCORE", key, member);
  }

  /** Returns how many members come before this one. */
  public CompletionStage<Optional<Long>> rank(Key key, Bytes member) {
    return commands.read(rank -> present(rank).map(CommandAccess::integer), "ZRANK", key, member);
  }

  /** Reads the members from one rank to another, both inclusive. */
  public CompletionStage<List<Member>> range(Key key, long first, long last) {
    return commands.read(SortedSets::members, "ZRANGE", key, first, last, "WITHSCORES");
  }

  /** Reads members like {@link #range}, but the highest score has rank 0. */
  public CompletionStage<List<Member>> reverseRange(Key key, long first, long last) {
    return commands.read(SortedSets::members, "ZREVRANGE", key, first, last, "WITHSCORES");
  }

  /** Reads the first {@code limit} members with a score from {@code min} to {@code max}. */
  public CompletionStage<List<Member>> rangeByScore(Key key, double min, double max, int limit) {
    return commands.read(
        SortedSets::members, "ZRANGEBYSCORE", key, min, max, "WITHSCORES", "LIMIT", 0, limit);
  }

  /** Removes and returns the member with the lowest score, if there is one. */
  public CompletionStage<Optional<Member>> pollFirst(Key key) {
    return commands.write(SortedSets::taken, "ZPOPMIN", key);
  }

  /** Removes and returns the member with the highest score, if there is one. */
  public CompletionStage<Optional<Member>> pollLast(Key key) {
    return commands.write(SortedSets::taken, "ZPOPMAX", key);
  }

  /** Like {@link #pollFirst}, but waits up to {@code timeout} for a member. */
  public Wait<Optional<Member>> takeFirst(Key key, Duration timeout) {
    return commands.begin(false, SortedSets::taken, "BZPOPMIN", key, seconds(timeout));
  }

  /** Like {@link #pollLast}, but waits up to {@code timeout} for a member. */
  public Wait<Optional<Member>> takeLast(Key key, Duration timeout) {
    return commands.begin(false, SortedSets::taken, "BZPOPMAX", key, seconds(timeout));
  }

  /** Returns the number of members; 0 if the key does not exist. */
  public CompletionStage<Long> size(Key key) {
    return commands.read(CommandAccess::integer, "ZCARD", key);
  }

  private static double number(ReplyValue reply) {
    return Double.parseDouble(bytes(reply).utf8().replace("inf", "Infinity"));
  }

  private static Member member(List<ReplyValue> halves, int at) {
    return new Member(bytes(halves.get(at)), number(halves.get(at + 1)));
  }

  private static List<Member> members(ReplyValue pairs) {
    List<ReplyValue> halves = items(pairs);
    return IntStream.range(0, halves.size() / 2).mapToObj(i -> member(halves, 2 * i)).toList();
  }

  /** A blocking command has the key in front. */
  private static Optional<Member> taken(ReplyValue reply) {
    List<ReplyValue> items = items(reply);
    return items.isEmpty() ? Optional.empty() : Optional.of(member(items, items.size() - 2));
  }
}
