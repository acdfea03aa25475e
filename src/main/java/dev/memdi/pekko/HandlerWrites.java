package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The commands of one call of a handler. They run in one script with those of later calls and with
 * the write of the offset, so they must leave that script's database and the offset as they were.
 */
final class HandlerWrites implements MemdiProjection.Writes {
  private final Bytes offsetKey;
  private final List<List<Bytes>> commands = new ArrayList<>();
  private boolean isInOtherDatabase;

  HandlerWrites(Bytes offsetKey) {
    this.offsetKey = offsetKey;
  }

  @Override
  public synchronized void add(Object... command) {
    List<Bytes> words = StoreCommands.words(command);
    if (words.isEmpty()) {
      throw new IllegalArgumentException("a command needs at least its name");
    }
    String name = words.getFirst().utf8().toUpperCase(Locale.ROOT);
    if (name.equals("FLUSHALL") || (name.equals("FLUSHDB") && !isInOtherDatabase)) {
      throw new IllegalArgumentException(
          name + " would delete the offsets of all projections: delete the handler's keys by name");
    } else if (words.contains(offsetKey)) {
      throw new IllegalArgumentException(
          "%s names the projection's offset, %s: change that with ProjectionManagement"
              .formatted(name, offsetKey.utf8()));
    } else if (name.equals("SELECT")) {
      isInOtherDatabase = !words.getLast().utf8().equals("0");
    }
    commands.add(words);
  }

  /** They end in database 0. */
  synchronized List<List<Bytes>> commands() {
    List<List<Bytes>> all = new ArrayList<>(commands);
    if (isInOtherDatabase) {
      all.add(StoreCommands.words("SELECT", 0));
    }
    return all;
  }
}
