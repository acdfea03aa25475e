package dev.memdi.edge.resp.command.data;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.protocol.Glob;

/**
 * The options of {@code SCAN}, {@code HSCAN} and {@code SSCAN}.
 *
 * @param type empty for keys of all types
 */
record ScanOptions(Glob match, long count, String type) {
  private static final int USUAL_COUNT = 10;

  /** Parses the words from {@code from} on. Only {@code SCAN} takes a type. */
  static ScanOptions parse(Call call, int from, boolean takesType) {
    Glob match = Glob.of(Bytes.utf8("*"));
    long count = USUAL_COUNT;
    String type = "";
    for (int at = from; at < call.size(); at += 2) {
      String option = at + 1 < call.size() ? call.option(at) : "";
      if (option.equals("MATCH")) {
        match = Glob.of(call.word(at + 1));
      } else if (option.equals("COUNT") && call.integer(at + 1) > 0) {
        count = call.integer(at + 1);
      } else if (option.equals("TYPE") && takesType) {
        type = call.text(at + 1);
      } else {
        throw CommandException.syntax();
      }
    }
    return new ScanOptions(match, count, type);
  }

  boolean accepts(String typeOfKey) {
    return type.isEmpty() || type.equalsIgnoreCase(typeOfKey);
  }
}
