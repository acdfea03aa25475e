package dev.memdi.durable.disk;

import dev.memdi.api.jdk.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file name of a snapshot: {@code snapshot-<persistence id>-<sequence nr>-<timestamp>}.
 *
 * <p>A persistence id may be any string, but a file name may not. Everything except small letters,
 * digits, dots and underscores is written as {@code %xx}, including capitals, since some file
 * systems ignore case. A long id is cut, and a digest of the whole id is added; the full id is in
 * the file.
 */
public record SnapshotName(String owner, long sequenceNr, long timestamp) {
  /**
   * Suffix of a file while it is being written. A file that has it at startup was never finished.
   */
  public static final String UNFINISHED = ".new";

  public static final Comparator<SnapshotName> OLDEST_FIRST =
      Comparator.comparingLong(SnapshotName::sequenceNr).thenComparingLong(SnapshotName::timestamp);

  private static final Pattern FORM = Pattern.compile("([a-z0-9._%~]+)-(\\d{1,19})-(\\d{1,19})");
  private static final int MAX_OWNER = 160;
  private static final int KEPT_OF_LONG_OWNERS = 100;
  private static final int DIGEST_BYTES = 16;

  public static SnapshotName of(String persistenceId, long sequenceNr, long timestamp) {
    return new SnapshotName(ownerOf(persistenceId), sequenceNr, timestamp);
  }

  /** Parses a file name; empty if it is not that of a finished snapshot. */
  public static Optional<SnapshotName> parse(String fileName) {
    if (!fileName.startsWith(JournalDirectory.SNAPSHOT)) {
      return Optional.empty();
    }
    Matcher form = FORM.matcher(fileName.substring(JournalDirectory.SNAPSHOT.length()));
    if (!form.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new SnapshotName(
              form.group(1), Long.parseLong(form.group(2)), Long.parseLong(form.group(3))));
    } catch (NumberFormatException e) {
      return Optional.empty(); // larger than a long: not a name that memdi writes
    }
  }

  public static boolean isUnfinished(String fileName) {
    return fileName.startsWith(JournalDirectory.SNAPSHOT) && fileName.endsWith(UNFINISHED);
  }

  public String file() {
    return JournalDirectory.SNAPSHOT + owner + "-" + sequenceNr + "-" + timestamp;
  }

  public String unfinishedFile() {
    return file() + UNFINISHED;
  }

  /** Encodes a persistence id for use in file names. */
  public static String ownerOf(String persistenceId) {
    byte[] bytes = persistenceId.getBytes(StandardCharsets.UTF_8);
    StringBuilder name = new StringBuilder();
    HexFormat hex = HexFormat.of();
    for (byte b : bytes) {
      if (isPlain(b)) {
        name.append((char) b);
      } else {
        name.append('%').append(hex.toHexDigits(b));
      }
    }
    if (name.length() <= MAX_OWNER) {
      return name.toString();
    }
    name.setLength(KEPT_OF_LONG_OWNERS);
    byte[] digest = Digests.sha256().digest(bytes);
    return name.append('~').append(hex.formatHex(digest, 0, DIGEST_BYTES)).toString();
  }

  private static boolean isPlain(byte b) {
    return (b >= 'a' && b <= 'z') || (b >= '0' && b <= '9') || b == '.' || b == '_';
  }
}
