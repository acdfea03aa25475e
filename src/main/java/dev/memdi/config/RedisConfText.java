package dev.memdi.config;

import dev.memdi.api.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Recognises the configuration or the ACL file of Redis. It does not ask HOCON's parser, which
 * accepts some of them: {@code requirepass a=b} is a key and a value there.
 */
public final class RedisConfText {
  /** A usual directive, and an argument where HOCON has its separator. */
  private static final Pattern DIRECTIVE =
      Pattern.compile(
          "(?i)((user|bind|port|dir|save|timeout|databases|requirepass|aclfile|daemonize|supervised"
              + "|protected-mode|sentinel|loadmodule|rename-command|notify-keyspace-events"
              + "|(max|append|log|pid|dbfile|unixsocket|master|replica|slave|tls-|tcp-|cluster-"
              + "|slowlog-|lazyfree-|io-threads|min-)[a-z-]*)\\s+(::|(?!\\+=)[^\\s=:{])"
              + "|include\\s+[/.\\w][^(]*$).*");

  private static final Pattern OWN_SECTION =
      Pattern.compile("[{\\s\"]*(memdi[\\w-]*|pekko|users|roles)\"?\\s*([.{=:#/].*)?");

  private static final int MAX_BYTES = 1 << 20;

  private RedisConfText() {}

  /** False for a pipe, which can be read once only. */
  public static boolean isIn(Path file) throws IOException {
    return Files.isRegularFile(file)
        && Files.size(file) <= MAX_BYTES
        && matches(TextFile.read(file));
  }

  public static boolean matches(String text) {
    return !isOwn(text) && text.lines().map(String::strip).anyMatch(DIRECTIVE.asMatchPredicate());
  }

  /** Whether the text has a section of memdi's configuration or of its file of users. */
  public static boolean isOwn(String text) {
    return text.lines().map(String::strip).anyMatch(OWN_SECTION.asMatchPredicate());
  }

  /** The message for such a file. It can follow the file's name and a colon. */
  public static String advice(Object file) {
    return "this is a file of Redis, and memdi reads HOCON. To translate it, run: memdi import"
        + " --settings "
        + file;
  }
}
