package dev.memdi.command.geo;

import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import java.math.BigDecimal;

/** The units and the printed form of distances. */
final class Distances {
  private Distances() {}

  static double metersPerUnit(Arguments in, int at) {
    return switch (in.option(at)) {
      case "M" -> 1;
      case "KM" -> 1000;
      case "FT" -> 0.3048;
      case "MI" -> 1609.34;
      default ->
          throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
    };
  }

  /** A string with four decimals. */
  static ReplyValue reply(double distance) {
    return ReplyValue.text(
        BigDecimal.valueOf((long) Math.rint(distance * 10_000), 4).toPlainString());
  }
}
