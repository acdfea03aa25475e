package dev.memdi;

import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.Backend;
import dev.memdi.client.RedisConnections;
import dev.memdi.client.protocol.ChangesQuestion;
import java.time.Duration;
import java.util.function.Consumer;

/** A keyspace of a test that needs requests only. */
abstract class NoOtherReads implements Backend {
  @Override
  public KeyspaceInfo info() {
    throw new UnsupportedOperationException();
  }

  @Override
  public int shards() {
    return 1;
  }

  @Override
  public String keyspace() {
    return "default";
  }

  @Override
  public RedisConnections redis() {
    throw new UnsupportedOperationException("this keyspace has no Redis server");
  }

  @Override
  public void askCopies(
      Key key,
      boolean all,
      Duration timeout,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused) {
    throw new UnsupportedOperationException("this keyspace has no copies");
  }

  @Override
  public void ask(
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused) {
    throw new UnsupportedOperationException("this keyspace has no history");
  }
}
