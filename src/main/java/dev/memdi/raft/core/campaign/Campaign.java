package dev.memdi.raft.core.campaign;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.VoteRequest;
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
   * @param suspects the voters that agreed, but have a suspect log
   * @param reported whether the election was reported
   */
  record Asking(
      VoteRequest request,
      Configuration voters,
      boolean preVote,
      List<NodeId> supporting,
      List<NodeId> suspects,
      boolean reported)
      implements Campaign {
    public Asking {
      supporting = List.copyOf(supporting);
      suspects = List.copyOf(suspects);
    }

    private static Asking begun(
        VoteRequest voteRequest, boolean logComplete, Configuration voters, boolean preVote) {
      Asking nobody = new Asking(voteRequest, voters, preVote, List.of(), List.of(), false);
      return nobody.and(voteRequest.candidate(), logComplete);
    }

    private Asking and(NodeId voter, boolean logComplete) {
      return new Asking(
          request,
          voters,
          preVote,
          logComplete ? with(supporting, voter) : supporting,
          logComplete ? suspects : with(suspects, voter),
          reported);
    }

    private static List<NodeId> with(List<NodeId> some, NodeId voter) {
      List<NodeId> more = new ArrayList<>(some);
      more.add(voter);
      return more;
    }

    boolean isSupportedBy(NodeId voter) {
      return supporting.contains(voter) || suspects.contains(voter);
    }
  }

  /**
   * @param logComplete whether the candidate has everything that it acknowledged
   */
  static Campaign preVote(
      VoteRequest voteRequest, boolean logComplete, Configuration configuration) {
    return Asking.begun(voteRequest, logComplete, configuration, true);
  }

  static Campaign vote(VoteRequest voteRequest, boolean logComplete, Configuration configuration) {
    return Asking.begun(voteRequest, logComplete, configuration, false);
  }

  private Optional<Asking> asking() {
    return this instanceof Asking asking ? Optional.of(asking) : Optional.empty();
  }

  default boolean isInProgress() {
    return !(this instanceof None);
  }

  default boolean isPreVote() {
    return asking().map(Asking::preVote).orElse(false);
  }

  /** The candidate's vote request. Available only while voters are being asked. */
  default VoteRequest voteRequest() {
    return asking().orElseThrow().request();
  }

  default Configuration configuration() {
    return asking().map(Asking::voters).orElse(Configuration.NONE);
  }

  default List<NodeId> supporters() {
    return asking().map(Asking::supporting).orElse(List.of());
  }

  /** The supporters with a suspect log. */
  default List<NodeId> suspectSupporters() {
    return asking().map(Asking::suspects).orElse(List.of());
  }

  /** Counts an answer once, and only if it belongs to the current question. */
  default Campaign supportedBy(NodeId voter, boolean logComplete, long inTerm, boolean toPreVote) {
    return this instanceof Asking a
            && a.preVote() == toPreVote
            && a.request().term() == inTerm
            && !a.isSupportedBy(voter)
        ? a.and(voter, logComplete)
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
        ? new Asking(a.request(), a.voters(), a.preVote(), a.supporting(), a.suspects(), true)
        : this;
  }
}
