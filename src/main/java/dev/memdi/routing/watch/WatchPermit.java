package dev.memdi.routing.watch;

import dev.memdi.access.Caller;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;

/** Remembers the keyspace of a watch, and the keys that its caller could read when it began. */
public final class WatchPermit {
  private final Caller caller;
  private final Routers routers;
  private final String keyspace;
  private final ShardGeneration initial;
  private final Bytes prefix;
  private final Prefixes first;
  private volatile User last;
  private volatile boolean changed;

  public WatchPermit(Caller caller, Routers routers, Router router, Bytes prefix) {
    this.caller = caller;
    this.routers = routers;
    this.keyspace = router.keyspace().name();
    this.initial = router.initial();
    this.prefix = prefix;
    this.last = caller.user();
    this.first = readable(last);
  }

  private Prefixes readable(User user) {
    return user.grants().commands().allow("get")
        ? user.grants().keys(Verb.READ, keyspace).within(prefix)
        : Prefixes.NONE;
  }

  /**
   * Whether the caller's readable keys were the same at every call. Call it for each page: a page
   * filtered by other permissions lacks changes, even if the original permissions are restored.
   */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless comparison does no harm
  public boolean hasSamePermissions() {
    User now = caller.user();
    if (now != last) {
      if (!readable(now).equals(first)) {
        changed = true;
      }
      last = now;
    }
    return !changed;
  }

  /** Whether the keyspace was not dropped, even if there is another one of its name. */
  public boolean hasKeyspace() {
    return routers.named(keyspace).filter(it -> it.initial().equals(initial)).isPresent();
  }
}
