package dev.memdi.sim.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All links of a network, and the profile of each under the current faults. */
final class Links {
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<List<SimLink>> byFromAndTo = new ArrayList<>();
  private final List<LinkDegradation> worsenings = new ArrayList<>();
  private LinkProfile common = LinkProfile.LAN;

  /** A new node gets a link to and from each one that there is, and one to itself. */
  void added(SimNode node) {
    for (SimNode other : nodes) {
      byFromAndTo.get(other.index()).add(new SimLink(other, node));
    }
    nodes.add(node);
    byFromAndTo.add(new ArrayList<>(nodes.stream().map(to -> new SimLink(node, to)).toList()));
    settle();
  }

  SimLink between(SimNode from, SimNode to) {
    return byFromAndTo.get(from.index()).get(to.index());
  }

  Stream<SimLink> all() {
    return byFromAndTo.stream().flatMap(List::stream);
  }

  void profile(LinkProfile profile) {
    common = profile;
    settle();
  }

  void profile(SimNode from, SimNode to, @Nullable LinkProfile profile) {
    between(from, to).own(profile);
    settle();
  }

  void worsen(LinkDegradation worsening) {
    worsenings.add(worsening);
    settle();
  }

  void restore(LinkDegradation worsening) {
    worsenings.remove(worsening);
    settle();
  }

  private void settle() {
    all().forEach(link -> link.settle(common, worsenings));
  }
}
