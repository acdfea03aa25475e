package dev.memdi.edge.resp.command.data;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.protocol.Glob;

/**
 * The options of {@code SCAN} and of the scans of collections.
 *
 * @param type empty for keys of all types
 */
record ScanOptions(Glob match, long count, String type, boolean withValues) {
  private static final int USUAL_COUNT = 10;

  /**
   * Parses the words from {@code from} on. Only {@code SCAN} takes a type, and {@code HSCAN} {@code
   * NOVALUES}.
   */
  static ScanOptions parse(Call call, int from) {
    Glob match = Glob.of(Bytes.utf8("*"));
    long count = USUAL_COUNT;
    String type = "";
    boolean withValues = true;
    int at = from;
    while (at < call.size()) {
      if (call.option(at).equals("NOVALUES")) {
        if (!call.command().name().equals("hscan")) {
          throw new CommandException("ERR NOVALUES option can only be used in HSCAN");
        }
        withValues = false;
        at++;
        continue;
      }
      String option = at + 1 < call.size() ? call.option(at) : "";
      if (option.equals("MATCH")) {
        match = Glob.of(call.word(at + 1));
      } else if (option.equals("COUNT") && call.integer(at + 1) > 0) {
        count = call.integer(at + 1);
      } else if (option.equals("TYPE") && call.command().name().equals("scan")) {
        type = call.text(at + 1);
      } else {
        throw CommandException.syntax();
      }
      at += 2;
    }
    return new ScanOptions(match, count, type, withValues);
  }

  boolean accepts(String typeOfKey) {
    return type.isEmpty() || type.equalsIgnoreCase(typeOfKey);
  }
}
