package dev.memdi.catalog.command;

import dev.memdi.api.EngineNames;
import dev.memdi.api.Keyspace;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The storage engines of this node, as commands and queries need them. Thread-safe. */
public interface EngineSupport {
  /** The engine that this node has chosen for a keyspace. */
  default String engineOf(Keyspace keyspace) {
    return EngineNames.MEMORY;
  }

  /** Loads an engine on another thread. Returns the reason if this node can't use it. */
  default CompletionStage<Optional<String>> tryToLoad(String engine) {
    return CompletableFuture.completedFuture(Optional.of("this node has no storage engines"));
  }
}
