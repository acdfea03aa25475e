package dev.memdi.durable;

import dev.memdi.api.jdk.IoFunction;
import dev.memdi.config.PerSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Quarantines damaged logs in a journal that is not memdi's own, such as one in PostgreSQL. The log
 * stays where it is, and the new one gets the next persistence id: {@code name}, {@code name#1},
 * {@code name#2}. One note per node has these numbers. So quarantining is a single write, and no
 * crash can leave half of a log in use.
 */
public final class JournalQuarantine {
  /**
   * The persistence ids of one log.
   *
   * @param oldest the ids from this one on, up to the one before {@code current}, are quarantined
   * @param discarding the current log does not record yet that it replaces a damaged one
   */
  private record Ids(int oldest, int current, boolean discarding) {
    static final Ids FIRST = new Ids(0, 0, false);
  }

  private static final PerSystem<AtomicReference<Optional<JournalQuarantine>>> LOADED =
      new PerSystem<>(_ -> new AtomicReference<>(Optional.empty()));

  private final ActorSystem<?> system;
  private final DurableLog.Plugins plugins;
  private final Note note;
  private volatile Map<String, Ids> logs;

  private JournalQuarantine(ActorSystem<?> system, DurableLog.Plugins plugins, Note note)
      throws IOException {
    this.system = system;
    this.plugins = plugins;
    this.note = note;
    this.logs = parse(note.read());
  }

  /** Reads the note of a node. Call it before any log of that actor system is opened. Blocks. */
  public static void load(ActorSystem<?> system, DurableLog.Plugins plugins, String node)
      throws IOException {
    Note note = JournalNote.of(system, plugins, node, "quarantine");
    loaded(system).set(Optional.of(new JournalQuarantine(system, plugins, note)));
  }

  /** The quarantine of a log; empty if none was loaded for this actor system. */
  static Optional<LogQuarantine> of(ActorSystem<?> system, String name) {
    return loaded(system).get().map(all -> all.new OfLog(name));
  }

  /** The persistence id under which a log is stored now. */
  static String idOf(ActorSystem<?> system, String name) {
    return id(name, loaded(system).get().map(all -> all.ids(name).current).orElse(0));
  }

  private static AtomicReference<Optional<JournalQuarantine>> loaded(ActorSystem<?> system) {
    return LOADED.of(system);
  }

  private static String id(String name, int number) {
    return number == 0 ? name : name + "#" + number;
  }

  private Ids ids(String name) {
    return logs.getOrDefault(name, Ids.FIRST);
  }

  private static Map<String, Ids> parse(String text) throws IOException {
    Map<String, Ids> logs = new TreeMap<>();
    for (String line : text.lines().toList()) {
      if (!line.matches("\\S+ \\d{1,9} \\d{1,9} (true|false)")) {
        throw new IOException("the list of quarantined logs has an unreadable line: " + line);
      }
      String[] words = line.split(" ", -1);
      logs.put(
          words[0],
          new Ids(
              Integer.parseInt(words[1]),
              Integer.parseInt(words[2]),
              Boolean.parseBoolean(words[3])));
    }
    return logs;
  }

  private void write(String name, Ids ids) throws IOException {
    Map<String, Ids> next = new TreeMap<>(logs);
    next.put(name, ids);
    StringBuilder text = new StringBuilder();
    next.forEach((log, its) ->
        text.append(log + " " + its.oldest + " " + its.current + " " + its.discarding + "\n"));
    note.write(text.toString());
    logs = next;
  }

  /** One change at a time, since each writes the whole note. */
  private synchronized void apply(String name, IoFunction<Ids, Ids> change) {
    try {
      write(name, change.apply(ids(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class OfLog implements LogQuarantine {
    private final String name;

    OfLog(String name) {
      this.name = name;
    }

    private CompletionStage<Void> change(IoFunction<Ids, Ids> change) {
      return CompletableFuture.runAsync(
          () -> apply(name, change), system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    @Override
    public Optional<String> place() {
      Ids ids = ids(name);
      String all =
          IntStream.range(ids.oldest, ids.current)
              .mapToObj(number -> id(name, number))
              .collect(Collectors.joining(", "));
      return all.isEmpty()
          ? Optional.empty()
          : Optional.of("%s (persistence id %s)".formatted(plugins.journal(), all));
    }

    @Override
    public CompletionStage<Void> keep() {
      return change(ids -> new Ids(ids.oldest, ids.current + 1, true));
    }

    @Override
    public boolean keepsCopy() {
      return false;
    }

    @Override
    public boolean isBeingDiscarded() {
      return ids(name).discarding;
    }

    @Override
    public CompletionStage<Void> markReplaced() {
      return change(ids -> new Ids(ids.oldest, ids.current, false));
    }

    @Override
    public CompletionStage<Void> dispose() {
      return change(ids -> {
        for (int number = ids.oldest; number < ids.current; number++) {
          LogTask.empty(system, plugins, id(name, number));
        }
        return new Ids(ids.current, ids.current, ids.discarding);
      });
    }
  }
}
