package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.command.Subscribed;
import java.util.List;
import java.util.Optional;

/** A node without peers, subscribers or statistics. */
interface LoneHost extends ScriptHost {
  @Override
  default int commandCount() {
    return 0;
  }

  @Override
  default int level() {
    return ClusterView.Node.LATEST;
  }

  @Override
  default Optional<String> info(List<Bytes> arguments, boolean detailed) {
    return Optional.empty();
  }

  @Override
  default long subscribers(Subscribed kind, Bytes name) {
    return 0;
  }

  @Override
  default List<Bytes> subscriptions(Subscribed kind) {
    return List.of();
  }

  @Override
  default int countPatterns() {
    return 0;
  }

  @Override
  default void awaitPeers() {}

  @Override
  default void whenShared(Runnable then) {
    then.run();
  }

  @Override
  default boolean publishesTooFast() {
    return false;
  }

  @Override
  default void countCalls(String command, int calls, int rejected, int failed) {}

  @Override
  default void countErrors(String code, int times) {}
}
