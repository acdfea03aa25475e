package dev.memdi.node.storage;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's note of its keyspaces in a database. Its lines are the layout, whether the snapshots are
 * in files, and the generations of shards once a keyspace is resharded. Thread-safe.
 */
final class LayoutNote implements StoredKeyspaces.Place {
  private static final Logger LOG = LoggerFactory.getLogger(LayoutNote.class);

  /** Earlier releases take this for a keyspace that they lack, and refuse to start. */
  private static final String MARK = ",resharded-by-a-later-release:1:sync";

  /** The content of the note; the texts are empty before it is first written. */
  record Content(String layout, String embeddedSnapshots, CreatedKeyspaces shards) {
    static Content parse(String text) {
      String[] lines = text.split("\n", 3);
      return new Content(
          lines[0].replace(MARK, ""),
          lines.length > 1 ? lines[1] : "",
          lines.length > 2 ? CreatedKeyspaces.parse(lines[2]) : CreatedKeyspaces.NONE);
    }

    @Override
    public String toString() {
      return shards.equals(CreatedKeyspaces.NONE)
          ? layout + "\n" + embeddedSnapshots
          : layout + MARK + "\n" + embeddedSnapshots + "\n" + shards;
    }
  }

  private final Note note;
  private final Executor blocking;
  private final Content found;
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private volatile Content wanted;
  private volatile Content written;

  /** Reads the note, which blocks. */
  LayoutNote(Note note, KeyspaceLayout layout, boolean embeddedSnapshots, Executor blocking)
      throws IOException {
    this.note = note;
    this.blocking = blocking;
    this.found = Content.parse(note.read());
    this.written = found;
    this.wanted = new Content(layout.toString(), Boolean.toString(embeddedSnapshots), found.shards);
  }

  Content found() {
    return found;
  }

  /** Returns at once, since an event loop must not wait for a database. */
  @Override
  public void save(CreatedKeyspaces keyspaces) {
    Content before = wanted;
    if (keyspaces.isResharded() || !before.shards.equals(CreatedKeyspaces.NONE)) {
      CreatedKeyspaces shards =
          new CreatedKeyspaces(keyspaces.origin(), keyspaces.next(), List.of())
              .withGenerations(List.copyOf(keyspaces.generations().values()));
      wanted = new Content(before.layout, before.embeddedSnapshots, shards);
    }
    if (!isDurable() && !isQueued.getAndSet(true)) {
      blocking.execute(this::write);
    }
  }

  @Override
  public boolean isDurable() {
    return wanted.shards.equals(written.shards);
  }

  /** Brings the note up to date, which blocks. */
  synchronized void write() {
    isQueued.set(false);
    Content next = wanted;
    try {
      if (!next.equals(written)) {
        note.write(next.toString());
        written = next;
      }
    } catch (IOException e) {
      LOG.warn("can't note the list of keyspaces; it is tried again later: {}", e.getMessage());
    }
  }
}
