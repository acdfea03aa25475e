package dev.memdi.routing;

import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;

/** A router that knows only its own shards, and neither earlier nor later ones of its keyspace. */
public abstract class OneGenerationRouter implements Router {
  @Override
  public Router pinned() {
    return this;
  }

  @Override
  public Optional<Router> pinnedAt(int first) {
    return keyspace().first() == first ? Optional.of(this) : Optional.empty();
  }

  @Override
  public void continueAfter(ShardGeneration generation, Consumer<Optional<Continuation>> whenDone) {
    whenDone.accept(Optional.of(Continuation.atPresent(ShardGeneration.of(keyspace()))));
  }

  @Override
  public ShardGeneration initial() {
    return ShardGeneration.of(keyspace());
  }

  @Override
  public NavigableSet<Integer> generations() {
    return Collections.emptyNavigableSet();
  }

  @Override
  public Optional<KeyspaceSize> size() {
    return Optional.empty();
  }

  @Override
  public Optional<LeaderlessKeyspace> leaderless() {
    return Optional.empty();
  }
}
