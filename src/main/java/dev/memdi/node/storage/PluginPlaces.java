package dev.memdi.node.storage;

import com.typesafe.config.Config;
import dev.memdi.api.jdk.Directories;
import dev.memdi.config.NodeSettings;
import dev.memdi.durable.Note;
import dev.memdi.durable.disk.JournalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a setting has not separated a node from its journal or its snapshots. Without their
 * snapshots, logs count as damaged and are discarded. A snapshot without its journal would be
 * mistaken for a whole log.
 *
 * @param data the node's data directory
 * @param journal where memdi's own journal has its files; empty if the node uses another plugin
 * @param snapshots the same for memdi's own snapshot store
 */
record PluginPlaces(Path data, Optional<Path> journal, Optional<Path> snapshots) {
  static PluginPlaces of(NodeSettings.Storage storage, Config config) {
    return new PluginPlaces(
        absolute(storage.data()),
        place(storage.journal(), NodeSettings.Storage.EMBEDDED_JOURNAL, config),
        place(storage.snapshotStore(), NodeSettings.Storage.EMBEDDED_SNAPSHOT_STORE, config));
  }

  private static Optional<Path> place(String plugin, String own, Config config) {
    return plugin.equals(own)
        ? Optional.of(absolute(config.getString(own + ".directory")))
        : Optional.empty();
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }

  /**
   * Returns why the node must not start, if so. Otherwise it notes the present places.
   *
   * @param note has the directories of the plugins, unless they are the data directory
   */
  Optional<String> check(Note note) throws IOException {
    String noted = note.read();
    Optional<String> problem = problem(noted);
    if (problem.isPresent()) {
      return problem;
    }
    String now =
        Stream.concat(journal.stream(), snapshots.stream())
            .filter(place -> !place.equals(data))
            .map(Path::toString)
            .collect(Collectors.joining("\n"));
    if (!now.equals(noted)) {
      note.write(now);
    }
    return Optional.empty();
  }

  /** Like {@link #check}, with the text of the note, and without writing. */
  Optional<String> problem(String noted) throws IOException {
    List<Path> earlier = Stream.concat(Stream.of(data), noted.lines().map(Path::of)).toList();
    Optional<Path> events = leftBehind(earlier, journal, JournalDirectory::isOfJournal);
    if (events.isPresent()) {
      return Optional.of(text("journal", events.get(), "memdi.node.journal", "memdi-journal"));
    }
    return leftBehind(earlier, snapshots, JournalDirectory::isOfSnapshots)
        .map(saved -> text("snapshot", saved, "memdi.node.snapshot-store", "memdi-snapshot-store"));
  }

  boolean hasJournalFiles() throws IOException {
    return journal.isPresent() && has(journal.get(), JournalDirectory::isOfJournal);
  }

  private static String text(String kind, Path place, String key, String plugin) {
    return ("the node's %s files are in %s, where it would not find them: correct %s and"
            + " %s.directory, or move the files")
        .formatted(kind, place, key, plugin);
  }

  /** An earlier place that has files of a plugin, while its present one has none. */
  private static Optional<Path> leftBehind(
      List<Path> earlier, Optional<Path> present, Predicate<String> isOfPlugin) throws IOException {
    boolean isInPlace = present.isPresent() && has(present.get(), isOfPlugin);
    return isInPlace ? Optional.empty() : firstWith(earlier, isOfPlugin);
  }

  /** The first of these places that has a file with such a name. */
  static Optional<Path> firstWith(List<Path> places, Predicate<String> isWanted)
      throws IOException {
    for (Path place : places) {
      if (has(place, isWanted)) {
        return Optional.of(place);
      }
    }
    return Optional.empty();
  }

  private static boolean has(Path directory, Predicate<String> isWanted) throws IOException {
    return Files.isDirectory(directory)
        && Directories.list(directory).stream()
            .anyMatch(file -> isWanted.test(file.getFileName().toString()));
  }
}
