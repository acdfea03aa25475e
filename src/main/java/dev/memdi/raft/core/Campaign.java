package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts a candidate's votes or pre-votes. */
public sealed interface Campaign {
  /** No campaign is running. */
  record None() implements Campaign {}

  /** A campaign is running, but no voter is being asked at the moment. */
  record Preparing() implements Campaign {}

  /**
   * Voters are being asked.
   *
   * @param preVote whether this is a pre-vote
   * @param supporting the voters that agreed and have everything that they acknowledged
   * @param forgetful the voters that agreed, but have a suspect log
   * @param reported whether the election was reported
   */
  record Asking(
      VoteRequest standing,
      Configuration voters,
      boolean preVote,
      List<NodeId> supporting,
      List<NodeId> forgetful,
      boolean reported)
      implements Campaign {
    public Asking {
      supporting = List.copyOf(supporting);
      forgetful = List.copyOf(forgetful);
    }

    private static Asking begun(
        VoteRequest voteRequest, boolean remembers, Configuration voters, boolean preVote) {
      Asking nobody = new Asking(voteRequest, voters, preVote, List.of(), List.of(), false);
      return nobody.and(voteRequest.candidate(), remembers);
    }

    private Asking and(NodeId voter, boolean remembers) {
      return new Asking(
          standing,
          voters,
          preVote,
          remembers ? with(supporting, voter) : supporting,
          remembers ? forgetful : with(forgetful, voter),
          reported);
    }

    private static List<NodeId> with(List<NodeId> some, NodeId voter) {
      List<NodeId> more = new ArrayList<>(some);
      more.add(voter);
      return more;
    }

    boolean isSupportedBy(NodeId voter) {
      return supporting.contains(voter) || forgetful.contains(voter);
    }
  }

  /**
   * @param remembers whether the candidate has everything that it acknowledged
   */
  static Campaign preVote(VoteRequest voteRequest, boolean remembers, Configuration configuration) {
    return Asking.begun(voteRequest, remembers, configuration, true);
  }

  static Campaign poll(VoteRequest voteRequest, boolean remembers, Configuration configuration) {
    return Asking.begun(voteRequest, remembers, configuration, false);
  }

  private Optional<Asking> asking() {
    return this instanceof Asking asking ? Optional.of(asking) : Optional.empty();
  }

  default boolean isUnderWay() {
    return !(this instanceof None);
  }

  default boolean isPreVote() {
    return asking().map(Asking::preVote).orElse(false);
  }

  /** The candidate's vote request. Available only while voters are being asked. */
  default VoteRequest voteRequest() {
    return asking().orElseThrow().standing();
  }

  default Configuration configuration() {
    return asking().map(Asking::voters).orElse(Configuration.NONE);
  }

  default List<NodeId> supporters() {
    return asking().map(Asking::supporting).orElse(List.of());
  }

  /** The supporters with a suspect log. */
  default List<NodeId> forgetfulSupporters() {
    return asking().map(Asking::forgetful).orElse(List.of());
  }

  /** Counts an answer once, and only if it belongs to the current question. */
  default Campaign supportedBy(NodeId voter, boolean remembers, long inTerm, boolean toPreVote) {
    return this instanceof Asking a
            && a.preVote() == toPreVote
            && a.standing().term() == inTerm
            && !a.isSupportedBy(voter)
        ? a.and(voter, remembers)
        : this;
  }

  /**
   * Whether the votes are enough ({@link Configuration#elects}) and the result was not reported
   * yet.
   *
   * @param acceptLoss see {@link Parameters#acceptLoss}
   */
  default boolean isWon(boolean acceptLoss) {
    return this instanceof Asking a
        && !a.reported()
        && a.voters().elects(a.supporting()::contains, a::isSupportedBy, acceptLoss);
  }

  default Campaign concluded() {
    return this instanceof Asking a
        ? new Asking(a.standing(), a.voters(), a.preVote(), a.supporting(), a.forgetful(), true)
        : this;
  }
}
