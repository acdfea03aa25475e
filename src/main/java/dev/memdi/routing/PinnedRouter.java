package dev.memdi.routing;

/** A wrapper whose shards never change, so it is its own pinned view. */
public abstract class PinnedRouter extends ForwardingRouter {
  @Override
  protected final NodeRouter around(NodeRouter view) {
    return this;
  }
}
