package dev.memdi.client;

import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.client.protocol.ChangesQuestion;
import java.time.Duration;
import java.util.function.Consumer;

/** A keyspace of a cluster elsewhere. */
public record NetworkBackend(ClusterClient client, String keyspace) implements Backend {
  @Override
  public Request withDefaults(Operation operation) {
    return client.withDefaults(keyspace, operation);
  }

  @Override
  public void submit(Request request, Consumer<Outcome> whenDone) {
    client.submit(keyspace, request, whenDone);
  }

  @Override
  public void askCopies(
      Key key,
      boolean all,
      Duration timeout,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused) {
    client.askCopies(keyspace, key, all, timeout, whenDone, whenRefused);
  }

  @Override
  public int shards() {
    return client.shards(keyspace);
  }

  @Override
  public void ask(
      ChangesQuestion question, Consumer<Changes> whenDone, Consumer<Refusal> whenRefused) {
    client.ask(keyspace, question, whenDone, whenRefused);
  }
}
