package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Doubles;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.List;

/** The options of {@code ZADD} and {@code GEOADD}, and the writes that they allow. */
public final class AddOptions {
  /** With {@code INCR}, {@code ZADD} returns a score, so it needs the permission to read too. */
  static final KeySpec KEY = KeySpec.written(AddOptions::increments);

  private boolean onlyNew;
  private boolean onlyExisting;
  private boolean onlyGreater;
  private boolean onlyLess;
  private boolean countsChanges;
  private boolean increments;
  private int end = 2;

  /** Reads the options behind the key. {@code GEOADD} has none that concern scores. */
  public AddOptions(Arguments in, boolean aboutScores) {
    while (end < in.size()
        && mayBeOption(in.argument(end))
        && accept(in.option(end), aboutScores)) {
      end++;
    }
  }

  private static boolean increments(List<Bytes> arguments) {
    for (int at = 2; at < arguments.size() && mayBeOption(arguments.get(at)); at++) {
      if (Arguments.latin1(arguments.get(at)).equalsIgnoreCase("INCR")) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBeOption(Bytes argument) {
    return !argument.isEmpty() && argument.at(0) > '9';
  }

  private boolean accept(String option, boolean aboutScores) {
    switch (option) {
      case "NX" -> onlyNew = true;
      case "XX" -> onlyExisting = true;
      case "CH" -> countsChanges = true;
      case "GT" -> onlyGreater = aboutScores;
      case "LT" -> onlyLess = aboutScores;
      case "INCR" -> increments = aboutScores;
      default -> {
        return false;
      }
    }
    return aboutScores || option.equals("NX") || option.equals("XX") || option.equals("CH");
  }

  /** The position of the first argument that is no option. */
  public int end() {
    return end;
  }

  public boolean hasNxAndXx() {
    return onlyNew && onlyExisting;
  }

  static ReplyValue zadd(Arguments in, Keys keys, boolean increments) {
    AddOptions options = new AddOptions(in, true);
    options.increments |= increments;
    options.check(in.size() - options.end);
    List<Scored> members = new ArrayList<>((in.size() - options.end) / 2);
    for (int at = options.end; at < in.size(); at += 2) {
      members.add(new Scored(in.argument(at + 1), in.real(at)));
    }
    return options.add(new SortedSetView(keys, in.key(1)), members);
  }

  private void check(int arguments) {
    if (arguments == 0 || arguments % 2 != 0) {
      throw CommandException.syntax();
    }
    if (hasNxAndXx()) {
      throw new CommandException("ERR XX and NX options at the same time are not compatible");
    }
    if (onlyNew ? onlyGreater || onlyLess : onlyGreater && onlyLess) {
      throw new CommandException(
          "ERR GT, LT, and/or NX options at the same time are not compatible");
    }
    if (increments && arguments > 2) {
      throw new CommandException("ERR INCR option supports a single increment-element pair");
    }
  }

  /** Writes the members that the options allow, and returns the reply. */
  public ReplyValue add(SortedSetView set, List<Scored> members) {
    long added = 0;
    long written = 0;
    ReplyValue sum = ReplyValue.NULL;
    boolean isPlain = !(onlyNew || onlyExisting || onlyGreater || onlyLess || increments);
    for (Scored each : members) {
      double before = isPlain ? set.put(each.member(), each.score()) : set.score(each.member());
      boolean isNew = Double.isNaN(before);
      if (isNew ? onlyExisting : onlyNew) {
        continue;
      }
      double score = increments && !isNew ? before + each.score() : each.score();
      if (Double.isNaN(score)) {
        throw new CommandException("ERR resulting score is not a number (NaN)");
      }
      if ((onlyGreater && score <= before) || (onlyLess && score >= before)) {
        continue;
      }
      if (score != before) {
        if (!isPlain) {
          set.put(each.member(), score);
        }
        written++;
      }
      added += isNew ? 1 : 0;
      sum = increments ? Doubles.reply(score) : sum;
    }
    if (written > 0) {
      set.changed(increments ? Cause.ZINCR : Cause.ZADD);
    }
    return increments ? sum : ReplyValue.integer(countsChanges ? written : added);
  }
}
