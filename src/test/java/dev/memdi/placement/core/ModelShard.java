package dev.memdi.placement.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A shard of the {@link PlacementSimulation}. Its leader executes the assignment that the catalog
 * has, one change of members in each step.
 */
final class ModelShard {
  final int number;
  final int copies;
  final boolean onDisk;
  long size;
  long load;

  long term = 1;
  final List<String> voters = new ArrayList<>();

  /** Voters whose node came back without their data. */
  final TreeSet<String> blank = new TreeSet<>();

  Optional<String> learner = Optional.empty();
  Optional<String> leader = Optional.empty();
  long copied;
  long gainedAt;

  ModelShard(int number, int copies, boolean onDisk, long size) {
    this.number = number;
    this.copies = copies;
    this.onDisk = onDisk;
    this.size = size;
  }

  boolean isLiving(Map<String, ModelNode> nodes, String voter) {
    return nodes.get(voter).alive && !blank.contains(voter);
  }

  long living(Map<String, ModelNode> nodes) {
    return voters.stream().filter(v -> isLiving(nodes, v)).count();
  }

  private boolean canContinueWithout(Map<String, ModelNode> nodes, String voter) {
    long living = voters.stream().filter(v -> !v.equals(voter) && isLiving(nodes, v)).count();
    return 2 * living > voters.size() - 1;
  }

  /** Elects a leader if there is none; gives the leadership to the node that should have it. */
  void elect(Map<String, ModelNode> nodes, String lead) {
    Optional<String> next = leader.filter(l -> voters.contains(l) && isLiving(nodes, l));
    if (2 * living(nodes) <= voters.size()) {
      next = Optional.empty();
    } else if (voters.contains(lead) && isLiving(nodes, lead)) {
      next = Optional.of(lead);
    } else if (next.isEmpty()) {
      next = voters.stream().filter(v -> isLiving(nodes, v)).findFirst();
    }
    if (!next.equals(leader)) {
      leader.ifPresent(l -> nodes.get(l).leads.remove(number));
      next.ifPresent(l -> nodes.get(l).leads.add(number));
      leader = next;
      term++;
    }
  }

  /** Takes the next step towards the assignment; returns whether there was one. */
  boolean step(Map<String, ModelNode> nodes, List<String> assigned, PlacementBug bug, long now) {
    for (String voter : voters) {
      if (blank.contains(voter) && nodes.get(voter).alive && canContinueWithout(nodes, voter)) {
        return remove(nodes, voter, now);
      }
    }
    if (learner.isPresent()) {
      if (bug.dismissesLearners() && !assigned.contains(learner.get())) {
        nodes.get(learner.get()).held.remove(number);
        learner = Optional.empty();
        return true;
      }
    } else {
      for (String assignee : assigned) {
        ModelNode node = nodes.get(assignee);
        if (!voters.contains(assignee) && node.alive) {
          if (node.held.remove(number) != null) {
            return true; // it had an old replica, and has to be blank first
          }
          learner = Optional.of(assignee);
          copied = 0;
          gainedAt = now;
          return true;
        }
      }
    }
    boolean caughtUp = learner.isPresent() && copied >= size && nodes.get(learner.get()).alive;
    for (String voter : voters) {
      boolean dead = !isLiving(nodes, voter);
      boolean replaced = caughtUp || voters.size() > assigned.size() || !bug.removesLast();
      if (!assigned.contains(voter) && dead && replaced && canContinueWithout(nodes, voter)) {
        return remove(nodes, voter, now);
      }
    }
    if (caughtUp) {
      voters.add(learner.get());
      learner = Optional.empty();
      return true;
    }
    boolean complete = assigned.stream().allMatch(s -> voters.contains(s) && isLiving(nodes, s));
    for (String voter : voters) {
      if (!assigned.contains(voter) && (complete || !bug.removesLast())) {
        return remove(nodes, voter, now);
      }
    }
    return false;
  }

  private boolean remove(Map<String, ModelNode> nodes, String voter, long now) {
    gainedAt = now;
    long before = living(nodes);
    voters.remove(voter);
    blank.remove(voter);
    long after = living(nodes);
    PlacementCheck.A_MOVE_NEVER_COSTS_A_LIVING_REPLICA.that(
        after >= Math.min(before, copies),
        "shard %d has %d of %d replicas without %s, and had %d",
        number,
        after,
        copies,
        voter,
        before);
    ModelNode node = nodes.get(voter);
    if (node.alive) {
      node.held.remove(number);
    }
    elect(nodes, "");
    return true;
  }

  /** What its leader reports. */
  ShardReport report(
      Map<String, ModelNode> nodes, List<String> assigned, double exaggeration, long now) {
    List<String> answering = new ArrayList<>();
    for (String voter : voters) {
      if (isLiving(nodes, voter)) {
        answering.add(voter);
      }
    }
    learner.filter(l -> nodes.get(l).alive).ifPresent(answering::add);
    return new ShardReport(
        number,
        term,
        new Space((long) (size * exaggeration), 0),
        (long) (load * exaggeration),
        voters,
        answering,
        voters.containsAll(assigned) ? 0 : now - gainedAt,
        /* isLoadSteady= */ true);
  }
}
