package dev.memdi.raft.core.log;

import dev.memdi.api.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The members of a shard, ordered by identity, and the incarnations that an operator has barred
 * from joining it again. It takes effect as soon as it is in the log (thesis §4.1).
 */
public record Configuration(List<Member> members, SortedSet<NodeId> barred) {
  public static final Configuration NONE = new Configuration(List.of(), new TreeSet<>());

  public Configuration {
    members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
    barred = java.util.Collections.unmodifiableSortedSet(new TreeSet<>(barred));
  }

  public static Configuration of(List<Member> members) {
    return new Configuration(members, new TreeSet<>());
  }

  public Optional<Member> member(NodeId id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  public boolean isMember(NodeId id) {
    return member(id).isPresent();
  }

  /** Uses no iterator, since a leader asks several times for each write. */
  public boolean isVoter(NodeId id) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).id().equals(id)) {
        return members.get(i).voter();
      }
    }
    return false;
  }

  public List<Member> voters() {
    return members.stream().filter(Member::voter).toList();
  }

  public Stream<NodeId> voterIds() {
    return members.stream().filter(Member::voter).map(Member::id);
  }

  public int voterCount() {
    int voters = 0;
    for (int i = 0; i < members.size(); i++) {
      voters += members.get(i).voter() ? 1 : 0;
    }
    return voters;
  }

  /** Whether {@code holds} is true for more than half of all voters. */
  public boolean majority(Predicate<NodeId> holds) {
    int voters = 0;
    int agreeing = 0;
    for (Member member : members) {
      if (member.voter()) {
        voters++;
        agreeing += holds.test(member.id()) ? 1 : 0;
      }
    }
    return voters > 0 && agreeing > voters / 2;
  }

  /**
   * Whether these voters share a member with every majority. If so, one of them has whatever any
   * majority has.
   */
  public boolean meetsEveryMajority(Predicate<NodeId> holds) {
    return !voters().isEmpty() && !majority(id -> !holds.test(id));
  }

  /**
   * Whether these supporters elect a candidate. No supporter has a longer log than the candidate.
   * It takes one of these:
   *
   * <ul>
   *   <li>a majority of voters that have everything they acknowledged (Raft paper §5.2);
   *   <li>every voter, if nothing committed can be missing, because every majority includes a voter
   *       that has everything it acknowledged;
   *   <li>every member, if a loss is accepted: no longer log is left anywhere then.
   * </ul>
   *
   * @param complete whether a node supports the candidate and has everything it acknowledged
   * @param supporting whether a node supports the candidate
   */
  public boolean elects(
      Predicate<NodeId> complete, Predicate<NodeId> supporting, boolean acceptLoss) {
    return majority(complete)
        || (meetsEveryMajority(complete) && voterIds().allMatch(supporting))
        || (acceptLoss
            && !voters().isEmpty()
            && members.stream().map(Member::id).allMatch(supporting));
  }

  /**
   * The largest number that a majority of voters has reached; {@code Long.MIN_VALUE} without
   * voters.
   */
  public long majorityHas(ToLongFunction<NodeId> reached) {
    long[] values = new long[voterCount()];
    int voter = 0;
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).voter()) {
        values[voter++] = reached.applyAsLong(members.get(i).id());
      }
    }
    if (values.length == 0) {
      return Long.MIN_VALUE;
    }
    java.util.Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }

  /** This configuration after one change. If the change has no effect, the result is equal. */
  public Configuration with(MembershipChange change) {
    List<Member> next = new ArrayList<>(members);
    Set<NodeId> nextBarred = new TreeSet<>(barred);
    switch (change) {
      case MembershipChange.AddLearner add -> {
        if (!isMember(add.peer().id())) {
          next.add(Member.learner(add.peer()));
        }
      }
      case MembershipChange.Promote promote ->
          next.replaceAll(m -> m.id().equals(promote.id()) ? Member.voter(m.peer()) : m);
      case MembershipChange.Remove remove -> {
        next.removeIf(m -> m.id().equals(remove.id()));
        if (remove.bar()) {
          nextBarred.add(remove.id());
        }
      }
      case MembershipChange.Unbar unbar -> nextBarred.remove(unbar.id());
    }
    return new Configuration(next, new TreeSet<>(nextBarred));
  }
}
