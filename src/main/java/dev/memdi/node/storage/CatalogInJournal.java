package dev.memdi.node.storage;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.Base64;

/** A file about the catalog, for a node that has a database in place of a data directory. */
final class CatalogInJournal implements CatalogFile {
  private final Note note;
  private volatile Bytes content; // so that actors which read it do not wait for the database

  CatalogInJournal(Note note) throws IOException {
    this.note = note;
    this.content = Bytes.wrap(Base64.getDecoder().decode(note.read()));
  }

  @Override
  public Bytes read() {
    return content;
  }

  @Override
  public void write(Bytes next) throws IOException {
    note.write(Base64.getEncoder().encodeToString(next.array()));
    content = next;
  }
}
