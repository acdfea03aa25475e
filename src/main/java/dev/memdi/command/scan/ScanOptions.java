package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;

/**
 * The options of {@code SCAN} and of the scans of collections.
 *
 * @param type empty for keys of all types
 */
record ScanOptions(Glob match, long count, String type, boolean withValues) {
  private static final int USUAL_COUNT = 10;

  /**
   * Parses the arguments from {@code from} on. Only {@code SCAN} takes a type, and {@code HSCAN}
   * {@code NOVALUES}.
   */
  static ScanOptions parse(Arguments in, int from) {
    Glob match = Glob.of(Bytes.utf8("*"));
    long count = USUAL_COUNT;
    String type = "";
    boolean withValues = true;
    for (int at = from; at < in.size(); ) {
      String option = in.option(at++);
      if (option.equals("NOVALUES")) {
        if (!in.command().equals("hscan")) {
          throw new CommandException("ERR NOVALUES option can only be used in HSCAN");
        }
        withValues = false;
      } else if (option.equals("MATCH")) {
        match = Glob.of(in.argument(at++));
      } else if (option.equals("COUNT") && in.integer(at) > 0) {
        count = in.integer(at++);
      } else if (option.equals("TYPE") && in.command().equals("scan")) {
        type = in.argument(at++).utf8();
      } else {
        throw CommandException.syntax();
      }
    }
    return new ScanOptions(match, count, type, withValues);
  }
}
