package dev.memdi.cli.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.client.RespReader;
import dev.memdi.rdb.RdbReader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An RDB file, an append-only file, or the files of a manifest in their order. */
record RedisFiles(List<Path> files) {
  private static final Pattern FILE = Pattern.compile("(?:^| )file (?:\"(.*)\"|(\\S+))");
  private static final Pattern TYPE = Pattern.compile("(?:^| )type ([bih])(?: |$)");

  static RedisFiles at(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      try (Stream<Path> all = Files.list(path)) {
        List<Path> found = all.filter(it -> it.toString().endsWith(".manifest")).toList();
        if (found.size() != 1) {
          throw new ImportException(
              "%s has %d manifests: name one, or an RDB or append-only file"
                  .formatted(path, found.size()));
        }
        return at(found.getFirst());
      }
    }
    if (Files.size(path) == 0) { // also a pipe, which can't be read twice
      throw new ImportException("%s is empty, or no regular file".formatted(path));
    } else if (path.toString().matches(".*\\.\\d+\\.incr\\.aof")) {
      throw new ImportException(
          "%s has only the latest commands: name its directory".formatted(path));
    } else if (!path.toString().endsWith(".manifest")) {
      return new RedisFiles(List.of(path));
    }
    List<Path> files = new ArrayList<>();
    for (String line : TextFile.read(path).lines().toList()) {
      Matcher file = FILE.matcher(line);
      Matcher type = TYPE.matcher(line);
      if (line.startsWith("#") || line.isBlank()) {
        continue;
      } else if (!file.find() || !type.find()) {
        throw new ImportException(
            "%s is damaged: a line is '%s'".formatted(path, Bytes.utf8(line)));
      }
      if (!type.group(1).equals("h")) { // history, which the base replaces
        Path named = path.resolveSibling(file.group(file.group(1) == null ? 2 : 1));
        files.add(type.group(1).equals("b") ? 0 : files.size(), named);
      }
    }
    if (files.isEmpty()) {
      throw new ImportException("%s names no file".formatted(path));
    }
    return new RedisFiles(files);
  }

  /** Returns a note on the end of the last file if that is cut short, as after a crash. */
  Optional<String> read(CommandReplay replay, String verb, ProgressPrinter progress)
      throws IOException {
    for (Path file : files) {
      long size = Files.size(file);
      long complete;
      try (FileChannel channel = FileChannel.open(file)) {
        ByteBuffer start = ByteBuffer.allocate(6);
        var _ = channel.read(start, 0);
        RespReader in =
            new RespReader(
                (into, offset, length) -> {
                  progress.update(
                      "%s %s: %d %%, %s"
                          .formatted(
                              verb,
                              file,
                              100 * channel.position() / Math.max(1, size),
                              ImportCommand.amount(replay)));
                  return channel.read(ByteBuffer.wrap(into, offset, length));
                },
                ISO_8859_1);
        if (RdbReader.isRdb(start.array())) {
          var _ = RdbReader.read(in, replay);
        } else if (size > 0 && in.peek() != '*' && in.peek() != '#') {
          throw new IOException(
              "this is no RDB or append-only file; memdi restore reads backups of memdi");
        }
        complete = commands(in, replay);
      } catch (IOException e) {
        throw new ImportException("%s: %s".formatted(file, e.getMessage()));
      }
      if (replay.dropTransaction() || complete < size) {
        if (!file.equals(files.getLast())) {
          throw new ImportException("%s is cut short, but later files follow".formatted(file));
        }
        return Optional.of(
            "%s ends in the middle of a command or transaction, which is left out. The last complete command ends after byte %d of %d"
                .formatted(file, complete, size));
      }
    }
    return Optional.empty();
  }

  /** Returns the position after the last complete command. */
  private static long commands(RespReader in, CommandReplay replay) throws IOException {
    long complete = in.position();
    try {
      for (; in.peek() >= 0; complete = in.position()) {
        if (in.peek() == '#') {
          var _ = in.lineUpTo('\n'); // a timestamp
        } else {
          replay.command(in.command());
        }
      }
    } catch (EOFException e) {
      return complete;
    } catch (IOException e) {
      throw new IOException("damaged after byte %d: %s".formatted(complete, e.getMessage()), e);
    }
    return complete;
  }
}
