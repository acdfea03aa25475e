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

/** A keyspace of a node in this JVM, or of a cluster elsewhere. Its methods never block. */
public interface Backend {
  /** The operation with the present defaults of the keyspace. */
  Request withDefaults(Operation operation);

  /** Executes a request, and passes its outcome on exactly once. */
  void submit(Request request, Consumer<Outcome> whenDone);

  /**
   * Reads a key from each replica separately. Calls one of the two callbacks, at the latest soon
   * after the timeout. Fewer replicas may answer than were asked.
   */
  void askCopies(
      Key key,
      boolean all,
      Duration timeout,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused);

  int shards();

  /**
   * Long-polls for changes, and calls exactly one of the two callbacks. Without any changes, the
   * answer comes after some seconds, also if there is no node to answer. The number of the shard in
   * the answer is that in the cluster.
   */
  void ask(ChangesQuestion question, Consumer<Changes> whenDone, Consumer<Refusal> whenRefused);
}
