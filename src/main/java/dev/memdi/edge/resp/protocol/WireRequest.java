package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.memory.Intake;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request: the name of a command and its arguments.
 *
 * @param words at least one
 * @param weight the approximate bytes of memory that it takes
 * @param error the reply to a request that was skipped because it is over a limit
 */
public record WireRequest(List<Bytes> words, long weight, @Nullable String error) {
  /** The maximum number of characters of a client's input that an error echoes. */
  public static final int SHOWN = 128;

  private static final int OVERHEAD = Intake.WORD_BYTES;

  public WireRequest(List<Bytes> words) {
    this(words, weight(words, bytes(words)), null);
  }

  /** Creates a request whose arguments have {@code bytes} in total. */
  static WireRequest of(List<Bytes> words, long bytes) {
    return new WireRequest(words, weight(words, bytes), null);
  }

  /** Stands for a request that is over a limit. No command has its name. */
  static WireRequest skipped(String error) {
    return new WireRequest(List.of(Bytes.EMPTY), OVERHEAD + error.length(), error);
  }

  /** The name in lower case. */
  public String name() {
    return Arguments.lower(words.getFirst());
  }

  private static long weight(List<Bytes> words, long bytes) {
    return OVERHEAD * (words.size() + 1L) + bytes;
  }

  private static long bytes(List<Bytes> words) {
    long bytes = 0;
    for (Bytes argument : words) {
      bytes += argument.length();
    }
    return bytes;
  }

  /** An argument, shortened for an error message. */
  public static String shortened(Bytes argument) {
    String text = Arguments.latin1(argument);
    return text.length() > SHOWN ? text.substring(0, SHOWN) : text;
  }
}
