package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An archive in the heap. */
public class MapStore implements ArchiveStore {
  public final NavigableMap<String, Bytes> objects = new TreeMap<>();
  public int reads;

  @Override
  public void create(String name, Bytes content) throws IOException {
    if (objects.putIfAbsent(name, content) != null) {
      throw new ExistsException(name);
    }
  }

  @Override
  public void create(String name, Path file) throws IOException {
    create(name, Bytes.wrap(Files.readAllBytes(file)));
  }

  @Override
  public InputStream read(String name) throws IOException {
    reads++;
    if (!objects.containsKey(name)) {
      throw new MissingException(name);
    }
    return new ByteArrayInputStream(objects.get(name).array());
  }

  @Override
  public List<Stored> list(String prefix) {
    return objects.keySet().stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> new Stored(name, objects.get(name).length()))
        .toList();
  }

  @Override
  public void delete(String name) {
    objects.remove(name);
  }

  @Override
  public String locate(String name) {
    return name;
  }

  @Override
  public void close() {}
}
