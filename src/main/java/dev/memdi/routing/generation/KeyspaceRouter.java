package dev.memdi.routing.generation;

import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The router of a keyspace with leaders. It stays valid across reshardings, and follows the serving
 * generation. So two calls may see different shards, unless they use a {@link #pinned} view.
 * Thread-safe.
 */
public final class KeyspaceRouter extends ForwardingRouter {
  private final GenerationSwitch generations;

  /**
   * @param initial the generation with which the keyspace was created
   * @param timer runs a task after a delay, on any thread
   * @param whenNamed asks the node to start and {@link #add} the successor of a retired shard. It
   *     runs on any thread, also if the node has that generation already
   */
  public KeyspaceRouter(
      ShardRouter serving,
      ShardGeneration initial,
      ReshardingRules rules,
      Clock clock,
      BiConsumer<Duration, Runnable> timer,
      Consumer<ShardGeneration> whenNamed) {
    this.generations = new GenerationSwitch(serving, initial, rules, clock, timer, whenNamed);
  }

  /**
   * Adds a generation that this node has started. A retired one must be added before clients can
   * reach its successor, or a Java client's retry might be applied twice.
   */
  public void add(ShardRouter shards) {
    generations.add(shards);
  }

  /** The catalog says that a generation is open. An outdated report is ignored. */
  public void serve(ShardGeneration generation) {
    generations.serve(generation);
  }

  /** Removes a retired or cancelled generation, ends its sessions, and forwards their requests. */
  public void remove(ShardGeneration generation) {
    generations.remove(generation);
  }

  /** The keyspace has another name or quota. */
  public void changed(Keyspace keyspace) {
    generations.changed(keyspace);
  }

  /** The router of one generation's shards, which forwards nothing. */
  public Optional<ShardRouter> shardsOf(ShardGeneration generation) {
    return generations.at(generation.first()).map(GenerationRouter::own);
  }

  /** Makes all views refuse their requests, or serve again if the refusal is null. */
  void refuseAll(@Nullable Refusal refusal) {
    generations.refuseAll(refusal);
  }

  @Override
  protected Router delegate() {
    return generations.serving();
  }

  @Override
  public Router pinned() {
    return generations.serving();
  }

  @Override
  protected Router around(Router view) {
    return view;
  }

  @Override
  public void submit(Submission submission) {
    RoutedRequest.submit(submission, null, generations);
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    pinned()
        .copyAll(
            timeout,
            whenOpen,
            refusal -> {
              if (Retirement.successorIn(refusal).isPresent()) {
                copyAll(timeout, whenOpen, whenRefused);
              } else {
                whenRefused.accept(refusal);
              }
            });
  }
}
