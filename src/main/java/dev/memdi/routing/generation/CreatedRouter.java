package dev.memdi.routing.generation;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;

/**
 * The router of a keyspace that may be dropped, and created again under the same name. Clients may
 * keep it: it refuses requests while there is no such keyspace.
 */
public final class CreatedRouter extends ForwardingRouter {
  /** The refusal of the catalog's router while the node changes over to a rebuilt catalog. */
  private static final Refusal NO_CATALOG = RefusalKind.NO_CATALOG.unavailable();

  private record Present(Keyspace keyspace, Router router) {}

  private volatile Present present;

  public CreatedRouter(Router router) {
    this.present = serving(router);
  }

  private static Present serving(Router router) {
    if (router instanceof KeyspaceRouter generations) {
      generations.refuseAll(null); // it was dropped under another name if the keyspace is renamed
    }
    return new Present(router.keyspace(), router);
  }

  /** The keyspace has another quota. */
  public void changed(Keyspace keyspace) {
    if (present.router() instanceof KeyspaceRouter generations) {
      generations.changed(keyspace);
    }
    present = new Present(keyspace, present.router());
  }

  /** The keyspace was dropped. */
  public void drop() {
    String name = keyspace().name();
    refuseAll(name.equals(Keyspace.SYSTEM) ? NO_CATALOG : Refusal.Invalid.noKeyspace(name));
  }

  private void refuseAll(Refusal refusal) {
    Router dropped = present.router();
    present = new Present(keyspace(), new RefusingRouter(keyspace(), refusal));
    if (dropped instanceof KeyspaceRouter generations) {
      generations.refuseAll(refusal); // its pinned views may outlive its sessions
    }
  }

  /**
   * Serves the keyspace that was created again, if possible. Returns false if the mode has changed:
   * a request in flight may have been planned for the old one.
   */
  public boolean serve(Router again) {
    if (again.keyspace().isLeaderless() != keyspace().isLeaderless()) {
      refuseAll(Refusal.Invalid.otherKeyspace(keyspace().name(), shards()));
      return false;
    }
    present = serving(again);
    return true;
  }

  @Override
  protected Router delegate() {
    return present.router();
  }

  @Override
  public Keyspace keyspace() {
    Present now = present;
    return now.router() instanceof KeyspaceRouter generations
        ? generations.keyspace()
        : now.keyspace();
  }

  @Override
  protected Router around(Router view) {
    return keyspace().isLeaderless() ? this : view;
  }
}
