package dev.memdi.recovery.archive.store;

import dev.memdi.api.Bytes;
import dev.memdi.config.DurableFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Keeps each object as a file that only its owner can read. The first write creates the root. */
public record DirectoryStore(Path root) implements ArchiveStore {
  /** The directory of the files that are being written. Names with a dot are never listed. */
  static final String DRAFTS = ".partial";

  /** A draft that has not grown for this time was left by a writer that was killed. */
  static final Duration ABANDONED = Duration.ofMinutes(10);

  @Override
  public void create(String name, Bytes content) throws IOException {
    create(name, new ByteArrayInputStream(content.array()));
  }

  @Override
  public void create(String name, Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      create(name, content);
    }
  }

  private void create(String name, InputStream content) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    try {
      Path drafts = root.resolve(DRAFTS).toAbsolutePath();
      createDirectories(drafts);
      deleteAbandoned(drafts);
      createDirectories(Objects.requireNonNull(file.getParent()));
      Path draft = Files.createTempFile(drafts, "", "");
      try {
        write(draft, content);
        link(draft, file);
      } finally {
        Files.deleteIfExists(draft);
      }
      DurableFile.forceName(file);
    } catch (FileAlreadyExistsException e) {
      DurableFile.forceName(file); // its writer may have been killed before it did so
      throw new ExistsException(locate(name));
    } catch (IOException e) {
      throw failure("write", name, e);
    }
  }

  /** Unlike {@link Files#createDirectories}, makes the new names durable. */
  private static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    createDirectories(Objects.requireNonNull(directory.getParent()));
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw new NotDirectoryException(directory.toString());
      }
    }
    DurableFile.forceName(directory);
  }

  private static void deleteAbandoned(Path drafts) throws IOException {
    Instant limit = Instant.now().minus(ABANDONED);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(drafts)) {
      for (Path file : files) {
        try {
          if (Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
            Files.delete(file);
          }
        } catch (NoSuchFileException _) {
          // Its writer has finished.
        }
      }
    }
  }

  private static void write(Path draft, InputStream content) throws IOException {
    try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
      content.transferTo(Channels.newOutputStream(channel));
      channel.force(true);
    }
  }

  /** A link fails if the name is taken, while a rename would replace the file. */
  private static void link(Path draft, Path file) throws IOException {
    try {
      Files.createLink(file, draft);
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (FileSystemException | UnsupportedOperationException noLinks) {
      Files.move(draft, file); // checks the name, and then renames
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    try {
      return Files.newInputStream(root.resolve(name));
    } catch (NoSuchFileException e) {
      throw new MissingException(locate(name));
    } catch (IOException e) {
      throw failure("read", name, e);
    }
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    List<Stored> found = new ArrayList<>();
    try {
      collect(prefix, found);
    } catch (IOException e) {
      throw failure("list", prefix, e);
    }
    found.sort(Comparator.comparing(Stored::name));
    return found;
  }

  private void collect(String prefix, List<Stored> found) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(prefix))) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        // The root may be that of a file system, where only the superuser can read lost+found.
        if (name.startsWith(".") || name.equals("lost+found")) {
          continue;
        }
        try {
          BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
          if (attributes.isDirectory()) {
            collect(prefix + name + "/", found);
          } else {
            found.add(new Stored(prefix + name, attributes.size()));
          }
        } catch (NoSuchFileException _) {
          // It was deleted meanwhile.
        }
      }
    } catch (NoSuchFileException _) {
      // Nothing was written there yet.
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = root.resolve(name);
    try {
      if (Files.deleteIfExists(file)) {
        DurableFile.forceName(file); // so that deletions last in their order
      }
    } catch (IOException e) {
      throw failure("delete", name, e);
    }
  }

  @Override
  public String locate(String name) {
    return root.resolve(name).toString();
  }

  @Override
  public void close() {}

  private IOException failure(String verb, String name, IOException cause) {
    String start = "can't %s %s: ".formatted(verb, locate(name));
    return switch (cause) {
      case AccessDeniedException e ->
          new DeniedException(
              start
                  + "user %s has no permission for %s"
                      .formatted(System.getProperty("user.name"), e.getFile()));
      case NotDirectoryException e ->
          new DeniedException(start + e.getFile() + " is not a directory");
      default -> {
        String why = String.valueOf(cause.getMessage());
        boolean isFull = why.contains("No space left") || why.contains("quota exceeded");
        yield new IOException(start + why + (isFull ? ": free up space there" : ""), cause);
      }
    };
  }
}
