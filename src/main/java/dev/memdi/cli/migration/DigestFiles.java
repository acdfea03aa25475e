package dev.memdi.cli.migration;

import dev.memdi.cli.migration.KeyDigests.Digest;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The digests of one side of a comparison. Redis and memdi list their keys in different orders, so
 * the digests wait in temporary files. Only one partition at a time must fit into the heap.
 */
final class DigestFiles implements Closeable {
  private static final int PARTITIONS = 128;

  private final List<FileChannel> files = new ArrayList<>();
  private final List<DataOutputStream> outs = new ArrayList<>();
  private final long[] counts = new long[PARTITIONS];

  DigestFiles() {
    try {
      while (files.size() < PARTITIONS) {
        files.add(
            FileChannel.open(
                Files.createTempFile("memdi-import", ".digests"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
        outs.add(
            new DataOutputStream(
                new BufferedOutputStream(Channels.newOutputStream(files.getLast()))));
      }
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** A later digest replaces one with the same ID. */
  void add(Digest digest) {
    int partition = Math.floorMod(digest.id(), PARTITIONS);
    DataOutputStream out = outs.get(partition);
    try {
      out.writeLong(digest.id());
      out.writeUTF(digest.label());
      out.writeLong(digest.value());
      out.writeLong(digest.deadline());
    } catch (IOException e) {
      throw unwritable(e);
    }
    counts[partition]++;
  }

  private static ImportException unwritable(IOException e) {
    return new ImportException(
        "the comparison cannot write its temporary files (%s): add -Djava.io.tmpdir=DIRECTORY to MEMDI_JAVA_OPTS"
            .formatted(e.getMessage()));
  }

  /**
   * Compares these digests of Redis with those of memdi. A key that has expired by {@code now} may
   * be missing. Deadlines may differ by {@code tolerance} milliseconds.
   */
  ImportProblems compareWith(DigestFiles memdi, long now, long tolerance, ProgressPrinter progress)
      throws IOException {
    ImportProblems findings = new ImportProblems();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      progress.update("comparing: %d %%".formatted(100 * partition / PARTITIONS));
      Map<Long, Digest> copies = memdi.read(partition);
      for (Digest own : read(partition).values()) {
        Digest copy = copies.remove(own.id());
        if (copy == null) {
          if (own.deadline() > now) {
            findings.add(own.label() + " is missing in memdi");
          }
        } else if (copy.value() != own.value()) {
          findings.add(own.label() + " has another value");
        } else if (Math.abs(copy.deadline() - own.deadline()) > tolerance) {
          findings.add(own.label() + " has another TTL");
        }
      }
      copies.values().stream()
          // The libraries of Redis may be unreadable, and those of memdi may serve other databases.
          .filter(it -> it.deadline() > now + tolerance && !it.label().startsWith("library"))
          .forEach(it -> findings.add(it.label() + " is only in memdi"));
    }
    return findings;
  }

  private Map<Long, Digest> read(int partition) throws IOException {
    outs.get(partition).flush();
    DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(files.get(partition).position(0))));
    Map<Long, Digest> all = new HashMap<>();
    for (long left = counts[partition]; left > 0; left--) {
      Digest digest = new Digest(in.readLong(), in.readUTF(), in.readLong(), in.readLong());
      all.put(digest.id(), digest);
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
  }
}
