package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.protocol.ChangesQuestion;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A keyspace of a node in this JVM, or of a cluster elsewhere. Its methods never block. */
public interface Backend {
  /** The operation with the present defaults of the keyspace. */
  Request withDefaults(Operation operation);

  /** Executes a request, and passes its outcome on exactly once. */
  void submit(Request request, Consumer<Outcome> whenDone);

  /**
   * Runs a Redis command, and passes its outcome on exactly once. Returns what cancels its wait.
   *
   * @param arguments at least two
   * @param reads whether the command is known not to write
   * @param options makes the request for an attempt
   */
  default Runnable call(
      List<Bytes> arguments,
      boolean reads,
      Function<Operation, Request> options,
      Consumer<Outcome> whenDone) {
    return new RemoteCall(this, arguments, reads, options).start(whenDone);
  }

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

  /** The name of the keyspace. */
  String keyspace();

  /** The connections for what no shard serves. All keyspaces share them. */
  RedisConnections redis();

  KeyspaceInfo info();

  /**
   * Long-polls for changes, and calls exactly one of the callbacks. Without any changes, the answer
   * comes after some seconds, also if there is no node to answer. The number of the shard in the
   * answer is that in the cluster.
   */
  void ask(
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused);
}
