package dev.memdi.cluster.discovery;

import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import java.util.Optional;

/** A mistake in the rule for a new cluster, which {@link FormationSimulation} has to notice. */
enum FormationBug {
  NONE,
  /** Starts a cluster as soon as enough nodes are found. */
  DOES_NOT_WAIT,
  /** Does not care which nodes the others have found. */
  ASKS_FOR_NO_AGREEMENT,
  /** Takes nodes that are in a cluster for free ones. */
  OVERLOOKS_CLUSTERS,
  /** One node is enough. */
  NEEDS_NO_MAJORITY,
  /** Nodes that were in a cluster don't remember how large it was. */
  FORGETS_ITS_CLUSTER,
  /** Nodes that were stopped one after the other remember only how many were left. */
  DOES_NOT_ASK_FOR_THE_VOTERS,
  /** If this node can't tell who votes, the number of nodes alone decides. */
  LETS_THE_NUMBER_DECIDE,
  /** The oldest log says who the voters are. */
  GOES_BY_THE_OLDEST_LOG;

  /** What a node with this mistake makes of what a disk says. */
  FormerCluster understood(FormerCluster former) {
    return switch (this) {
      case FORGETS_ITS_CLUSTER -> FormerCluster.NONE;
      case DOES_NOT_ASK_FOR_THE_VOTERS ->
          new FormerCluster(former.age(), former.nodes(), Optional.empty());
      case GOES_BY_THE_OLDEST_LOG ->
          new FormerCluster(
              former.age(),
              former.nodes(),
              former
                  .log()
                  .map(log ->
                      new CatalogLog(
                          log.replica(),
                          0,
                          log.content(),
                          log.term(),
                          -log.index(),
                          log.voters())));
      default -> former;
    };
  }

  /** What a node with this mistake makes of an answer. */
  Answer understood(Answer answer, Answer own) {
    return switch (this) {
      case ASKS_FOR_NO_AGREEMENT ->
          new Answer(
              answer.standing(),
              own.found(),
              own.unchanged(),
              answer.former(),
              answer.othersLost());
      case LETS_THE_NUMBER_DECIDE ->
          own.former().log().isPresent()
              ? answer
              : new Answer(
                  answer.standing(),
                  answer.found(),
                  answer.unchanged(),
                  DOES_NOT_ASK_FOR_THE_VOTERS.understood(answer.former()),
                  answer.othersLost());
      case OVERLOOKS_CLUSTERS ->
          new Answer(
              Standing.FREE,
              answer.found(),
              answer.unchanged(),
              answer.former(),
              answer.othersLost());
      default -> answer;
    };
  }
}
