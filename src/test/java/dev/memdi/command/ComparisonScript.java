package dev.memdi.command;

import dev.memdi.edge.resp.RawRespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The requests of {@code comparison.txt}, which memdi and Redis answer alike. */
public final class ComparisonScript {
  static final String NAME = "comparison";
  private static final Path SCRIPT =
      Path.of("src/test/resources/dev/memdi/edge/resp/comparison.txt");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final Pattern BYTE = Pattern.compile("\\\\x([0-9a-f]{2})");

  private ComparisonScript() {}

  /** Sends the requests to a server that no client has used. */
  public static Transcript play(Supplier<RawRespClient> clients) throws IOException {
    Transcript transcript = new Transcript(NAME);
    try (RawRespClient client = clients.get()) {
      for (String line : lines(SCRIPT)) {
        List<String> arguments = words(line);
        transcript.add(arguments, comparable(arguments.getFirst(), client.exactly(arguments)));
      }
    }
    return transcript;
  }

  static List<String> lines(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  private static WireReply comparable(String command, WireReply reply) {
    return switch (command) {
      case "KEYS", "SMEMBERS", "HKEYS", "HVALS" -> reply.sorted(1);
      case "HGETALL" -> reply.sorted(2);
      case "TTL" -> timeLeft(reply, 1, 0);
      case "PTTL" -> timeLeft(reply, 1000, 0);
      case "EXPIRETIME" -> timeLeft(reply, 1, Instant.now().getEpochSecond());
      case "PEXPIRETIME" -> timeLeft(reply, 1000, Instant.now().getEpochSecond());
      default -> reply;
    };
  }

  /** The script's TTLs are multiples of 10 seconds, of which a few may have passed. */
  private static WireReply timeLeft(WireReply reply, long perSecond, long zero) {
    if (reply.kind() != ':' || reply.text().startsWith("-")) {
      return reply;
    }
    long seconds = Long.parseLong(reply.text()) / perSecond - zero;
    return new WireReply(
        ':', seconds > 1e9 ? "far" : "about " + (seconds + 8) / 10 * 10 + " s", List.of());
  }

  static List<String> words(String line) {
    long now = System.currentTimeMillis();
    List<String> arguments = new ArrayList<>();
    Matcher each = WORD.matcher(line);
    while (each.find()) {
      String argument = each.group(1) == null ? each.group(2) : each.group(1);
      String timed =
          argument
              .replace("@NOWMS+100000", Long.toString(now + 100_000))
              .replace("@NOW+100", Long.toString(now / 1000 + 100));
      arguments.add(withBytes(timed));
    }
    return arguments;
  }

  static String withBytes(String text) {
    return BYTE.matcher(text)
        .replaceAll(hex ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex.group(1), 16))));
  }
}
