package dev.memdi.node.engine;

import static dev.memdi.api.EngineNames.MEMORY;

import dev.memdi.CannotStartException;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.config.Settings;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStatistics;
import dev.memdi.engine.EngineStore;
import dev.memdi.memory.ProcessMemory;
import dev.memdi.node.parts.KeyspaceEngines;
import dev.memdi.node.storage.EngineNotes;
import dev.memdi.node.storage.StoredKeyspaces;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engines of a node: one for each name, in its own folder of the data directory. Those that the
 * node knows at its start open then, others at their first use. Thread-safe.
 */
public final class NodeEngines implements KeyspaceEngines {
  private static final Logger LOG = LoggerFactory.getLogger(NodeEngines.class);
  private static final Duration CLOSES_WITHIN = Duration.ofSeconds(8);

  /**
   * @param id see {@link EngineNotes}
   */
  private record Choice(String id, String engine) {}

  private final Settings settings;
  private final EngineNotes notes;
  private final EngineLoader loader;
  private final Executor blocking;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Choice> choices = new ConcurrentHashMap<>(); // as storesOf names them
  private final Map<Integer, String> byFirstShard = new ConcurrentHashMap<>(); // of created ones
  private final Map<String, Engine> open = new ConcurrentHashMap<>();
  private volatile ObjIntConsumer<ReplicaStores> listener = (_, _) -> {};
  private boolean closed;

  private NodeEngines(ActorSystem<?> system, Settings settings, StoredKeyspaces stored) {
    this.settings = settings;
    this.notes = new EngineNotes(system, settings, stored);
    this.loader = new EngineLoader(system.dynamicAccess().classLoader());
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    settings
        .engines()
        .ofKeyspaces()
        .forEach((name, engine) ->
            choices.put(name, new Choice(EngineNotes.id(settings.cluster(), name), engine)));
  }

  /**
   * Opens the engines of the node's keyspaces. They close after the system's actors have stopped.
   *
   * @throws CannotStartException if one of them can't be loaded
   * @throws dev.memdi.config.InvalidConfigException if the data is in other engines
   */
  public static NodeEngines start(
      ActorSystem<?> system, Settings settings, StoredKeyspaces stored) {
    NodeEngines engines = new NodeEngines(system, settings, stored);
    Adapter.toClassic(system).registerOnTermination(engines::closeInTime);
    loadNeeded(settings, engines::engine);
    return engines;
  }

  /** Throws as {@link #start} would, but tries the engines in a temporary directory. */
  public static void check(Settings settings) {
    EngineLoader loader = new EngineLoader(NodeEngines.class.getClassLoader());
    loadNeeded(settings, name -> loader.tryOut(name, settings.engines().memoryBytes()));
  }

  /** Opens an engine by its name, for work without a node. */
  public static Engine open(String name, EngineOptions options) {
    return new EngineLoader(NodeEngines.class.getClassLoader()).create(name, options);
  }

  private static void loadNeeded(Settings settings, Consumer<String> load) {
    List<String> problems =
        EngineNotes.needed(settings).stream()
            .flatMap(name -> problem(() -> load.accept(name)).stream())
            .toList();
    if (!problems.isEmpty()) {
      throw new CannotStartException(problems);
    }
  }

  private static Optional<String> problem(Runnable load) {
    try {
      load.run();
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** A node without data only looks for the class. */
  @Override
  public CompletionStage<Optional<String>> tryToLoad(String engine) {
    Consumer<String> load = settings.node().holdsData() ? this::engine : loader::find;
    return CompletableFuture.supplyAsync(() -> problem(() -> load.accept(engine)), blocking);
  }

  @Override
  public String engineOf(Keyspace keyspace) {
    Choice named = choices.get(keyspace.name()); // for later generations, and configured keyspaces
    return byFirstShard.getOrDefault(keyspace.first(), named == null ? MEMORY : named.engine);
  }

  /** A catalog that was rebuilt from an old cache may not know the engine that has the data. */
  @Override
  public void starting(CreatedKeyspace created) {
    String id = EngineNotes.id(created);
    String engine = created.keyspace().isOnDisk() ? notes.of(id).orElse(created.engine()) : MEMORY;
    choices.put(created.id(), new Choice(id, engine));
    byFirstShard.put(created.keyspace().first(), engine);
  }

  @Override
  public void dropped(CreatedKeyspace created) {
    String id = EngineNotes.id(created);
    choices.values().removeIf(choice -> choice.id.equals(id));
    byFirstShard.remove(created.keyspace().first());
    blocking.execute(() -> {
      try {
        deleteStores(id);
      } catch (IOException e) {
        LOG.warn("can't delete all data of keyspace {}: {}", created.name(), e.getMessage());
      }
    });
  }

  @Override
  public Optional<ReplicaStores> storesOf(String keyspace, int number) {
    int own = // a partition's number depends on its keyspace's place in the configuration
        number < Keyspaces.FIRST_LEADERLESS
            ? number
            : (number - Keyspaces.FIRST_LEADERLESS) % Keyspaces.MOST_SHARDS;
    Optional<ReplicaStores> stores =
        Optional.ofNullable(choices.get(keyspace))
            .filter(choice -> settings.node().holdsData() && !choice.engine.equals(MEMORY))
            .map(choice ->
                new ReplicaStores(
                    choice.engine,
                    new OfKeyspace(choice),
                    choice.id + "-" + own,
                    random::nextLong,
                    FlushRules.SOUND));
    stores.ifPresent(made -> listener.accept(made, number));
    return stores;
  }

  /** Passes the stores of each new replica to {@code made}, with the number of its shard. */
  void onStores(ObjIntConsumer<ReplicaStores> made) {
    listener = made;
  }

  /**
   * Deletes all stores of a leaderless keyspace that is no longer configured, or no longer on disk.
   * It waits for the disk.
   */
  public void deleteUnused(String keyspace) throws IOException {
    deleteStores(EngineNotes.leaderlessId(keyspace));
  }

  private void deleteStores(String id) throws IOException {
    try {
      notes
          .of(id)
          .map(this::engine)
          .ifPresent(engine ->
              engine.names().stream()
                  .filter(name -> name.matches(id + "-\\d+\\..*"))
                  .forEach(engine::delete));
    } catch (EngineException e) {
      throw new IOException(e.getMessage(), e);
    }
    notes.forget(id);
  }

  @Override
  public long memoryBytes() {
    return open.values().stream().mapToLong(Engine::memoryBytes).sum();
  }

  List<EngineStatistics> statistics() {
    return open.values().stream().map(Engine::statistics).toList();
  }

  private synchronized Engine engine(String name) {
    if (closed) {
      throw EngineException.failure("the node has stopped", null);
    }
    Engine engine = open.get(name);
    if (engine == null) {
      loader.find(name); // a wrong name leaves no folder
      ProcessMemory process = ProcessMemory.here();
      long wanted = settings.engines().memoryBytes();
      try {
        var options = new EngineOptions(notes.folder(name), process.engineBytes(wanted));
        engine = loader.create(name, options);
      } catch (IOException e) {
        throw EngineLoader.unusable(name, String.valueOf(e.getMessage()), e);
      }
      open.put(name, engine);
      process.warningFor(open.size() * wanted).ifPresent(LOG::warn);
    }
    return engine;
  }

  /** An engine closes after its running calls, and a broken disk may hold them for ever. */
  private void closeInTime() {
    try {
      if (!Thread.ofPlatform().daemon().start(this::close).join(CLOSES_WITHIN)) {
        LOG.warn("the storage engines have not closed within {} s", CLOSES_WITHIN.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void close() {
    closed = true;
    open.forEach((name, engine) -> {
      try {
        engine.close();
      } catch (RuntimeException e) {
        LOG.warn("can't close the engine {}", name, e);
      }
    });
    open.clear();
  }

  /** The engine as one keyspace sees it. Its use is noted before the first store is created. */
  private final class OfKeyspace implements Engine {
    private final Choice choice;

    OfKeyspace(Choice choice) {
      this.choice = choice;
    }

    @Override
    public EngineStore open(String name) {
      Engine engine = engine(choice.engine);
      try {
        notes.note(choice.id, choice.engine);
      } catch (IOException e) {
        throw EngineException.failure("can't write to the data directory: " + e.getMessage(), e);
      }
      return engine.open(name);
    }

    /** Needs no engine without a store, so that a keyspace can be dropped if that doesn't load. */
    @Override
    public List<String> names() {
      return notes.of(choice.id).isEmpty() ? List.of() : engine(choice.engine).names();
    }

    @Override
    public void delete(String name) {
      engine(choice.engine).delete(name);
    }

    @Override
    public void close() {} // the node closes the engine, which other keyspaces use too
  }
}
