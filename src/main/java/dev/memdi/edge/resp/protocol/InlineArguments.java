package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits an inline request, as typed in telnet, into arguments; quoted arguments may contain
 * spaces.
 */
final class InlineArguments {
  private final byte[] line;
  private int at;

  private InlineArguments(byte[] line) {
    this.line = line;
  }

  static List<Bytes> of(byte[] line) throws ProtocolException {
    return new InlineArguments(line).split();
  }

  private List<Bytes> split() throws ProtocolException {
    List<Bytes> arguments = new ArrayList<>();
    while (true) {
      while (at < line.length && isSpace(line[at])) {
        at++;
      }
      if (at == line.length) {
        return arguments;
      }
      arguments.add(argument());
    }
  }

  private Bytes argument() throws ProtocolException {
    ByteArrayOutputStream argument = new ByteArrayOutputStream();
    while (at < line.length && !isSpace(line[at])) {
      byte next = line[at++];
      if (next == '"' || next == '\'') {
        quoted(next, argument);
        break;
      }
      argument.write(next);
    }
    return Bytes.wrap(argument.toByteArray());
  }

  private void quoted(byte quote, ByteArrayOutputStream argument) throws ProtocolException {
    while (at < line.length) {
      byte next = line[at++];
      if (next == quote) {
        if (at < line.length && !isSpace(line[at])) {
          break; // an argument may continue after its closing quote
        }
        return;
      }
      boolean escape = next == '\\' && at < line.length;
      if (escape && quote == '"') {
        argument.write(escaped());
      } else if (escape && line[at] == '\'') {
        argument.write(line[at++]);
      } else {
        argument.write(next);
      }
    }
    throw new ProtocolException("unbalanced quotes in request");
  }

  private int escaped() {
    byte next = line[at++];
    if (next == 'x' && at + 1 < line.length) {
      int high = Character.digit(line[at], 16);
      int low = Character.digit(line[at + 1], 16);
      if (high >= 0 && low >= 0) {
        at += 2;
        return high << 4 | low;
      }
    }
    return switch (next) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 7;
      default -> next;
    };
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || (b >= '\t' && b <= '\r') || b == 0;
  }
}
