package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.client.InputLines;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads version 2 of the Redis protocol, and the RDB files within it. Not thread-safe. */
final class RespInput extends InputLines {
  private static final int MAX_ARGUMENT = 512 << 20;
  private static final int MAX_DEPTH = 16;

  /** An error reply. */
  static final class ErrorReply extends IOException {
    private static final long serialVersionUID = 1L;

    ErrorReply(String line) {
      super(line);
    }

    /** Whether the server lacks or forbids the command, and a later try would not help. */
    boolean isRefusal() {
      return !String.valueOf(getMessage()).matches("(LOADING|BUSY|NOAUTH|DENIED) .*");
    }
  }

  RespInput(Source source) {
    super(source);
  }

  /** Skips empty lines, which Redis sends while it prepares a snapshot. */
  String line() throws IOException {
    String line = "";
    while (line.isEmpty()) {
      String read = lineUpTo('\n', StandardCharsets.ISO_8859_1);
      if (read == null) {
        throw new EOFException("it ends in the middle of a line");
      }
      line = read.replace("\r", "");
    }
    if (line.charAt(0) == '-') {
      throw new ErrorReply(line.substring(1));
    }
    return line;
  }

  List<Bytes> command() throws IOException {
    List<Bytes> arguments = new ArrayList<>();
    try {
      for (long left = number('*', line(), 1, Integer.MAX_VALUE); left > 0; left--) {
        arguments.add(bulk(line()));
      }
      return arguments;
    } catch (EOFException | SocketException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + (arguments.size() < 2
                  ? ""
                  : ", in %s of key '%s'".formatted(arguments.get(0), arguments.get(1))),
          e);
    }
  }

  /** The strings and numbers of a reply, without its nesting and its nulls. */
  List<Bytes> reply() throws IOException {
    List<Bytes> all = new ArrayList<>();
    for (long left = 1; left > 0; left--) {
      String line = line();
      if (line.charAt(0) == '*') {
        left += Math.max(0, number('*', line, -1, Integer.MAX_VALUE));
      } else if (!line.equals("$-1")) {
        all.add(line.charAt(0) == '$' ? bulk(line) : simple(line));
      }
    }
    return all;
  }

  /** A reply as {@link Bytes} or as a list of such replies. A null is an empty list. */
  Object nestedReply() throws IOException {
    return nestedReply(0);
  }

  private Object nestedReply(int depth) throws IOException {
    String line = line();
    if (line.equals("$-1")) {
      return List.of();
    } else if (line.charAt(0) != '*') {
      return line.charAt(0) == '$' ? bulk(line) : simple(line);
    } else if (depth == MAX_DEPTH) {
      throw new IOException("a reply is nested too deeply");
    }
    List<Object> items = new ArrayList<>();
    for (long left = number('*', line, -1, Integer.MAX_VALUE); left > 0; left--) {
      items.add(nestedReply(depth + 1));
    }
    return items;
  }

  /** The characters of a line are its bytes. */
  private static Bytes simple(String line) {
    return Bytes.wrap(line.substring(1).getBytes(StandardCharsets.ISO_8859_1));
  }

  private Bytes bulk(String head) throws IOException {
    byte[] bytes = readNBytes((int) number('$', head, 0, MAX_ARGUMENT)); // grows as they arrive
    int first = read();
    int second = read();
    if (second < 0) {
      throw new EOFException("it ends in the middle of a string");
    } else if (first != '\r' || second != '\n') {
      throw new IOException("a string has another length than announced");
    }
    return Bytes.wrap(bytes);
  }

  private static long number(char kind, String line, long min, long max) throws IOException {
    try {
      long number = Long.parseLong(line, 1, line.length(), 10);
      if (line.charAt(0) == kind && number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // the same message
    }
    throw new IOException("expected %s and a length, not '%s'".formatted(kind, Bytes.utf8(line)));
  }
}
