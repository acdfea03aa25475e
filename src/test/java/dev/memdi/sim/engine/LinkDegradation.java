package dev.memdi.sim.engine;

import java.util.function.BiPredicate;

/** A burst of loss, duplication, delay or reordering on some links. */
record LinkDegradation(BiPredicate<SimNode, SimNode> links, LinkProfile profile) {
  boolean concerns(SimLink link) {
    return links.test(link.from(), link.to());
  }
}
