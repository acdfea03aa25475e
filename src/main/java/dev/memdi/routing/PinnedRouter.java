package dev.memdi.routing;

/** A wrapper whose shards never change, so it is its own pinned view. */
public abstract class PinnedRouter extends ForwardingRouter {
  @Override
  protected final Router around(Router view) {
    return this;
  }
}
