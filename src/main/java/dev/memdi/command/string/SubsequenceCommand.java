package dev.memdi.command.string;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** {@code LCS}, which finds the longest common subsequence of two strings. */
public final class SubsequenceCommand {
  private static final int PAIRS_PER_UNIT = 64;

  /** A row of the table takes as much memory as 32 rows of its bits. */
  private static final int EXTRA_ROWS = Integer.SIZE;

  private SubsequenceCommand() {}

  /** Bytes that follow each other in both strings, by the positions of the first one. */
  private record Match(int inFirst, int inSecond, int length) {
    ReplyValue reply(boolean withLength) {
      return withLength
          ? ReplyValue.array(range(inFirst), range(inSecond), ReplyValue.integer(length))
          : ReplyValue.array(range(inFirst), range(inSecond));
    }

    private ReplyValue range(long start) {
      return ReplyValue.array(ReplyValue.integer(start), ReplyValue.integer(start + length - 1));
    }
  }

  public static List<DataCommand> rows() {
    String summary = "Finds the longest common subsequence of two strings";
    return List.of(
        DataCommand.read("lcs", -3, SubsequenceCommand::run, summary)
            .keys(KeySpec.range(1, 2, 1, KeySpec.Access.READ)));
  }

  private static ReplyValue run(Arguments in, Keys keys) {
    byte[] first = string(keys, in.key(1));
    byte[] second = string(keys, in.key(2));
    boolean wantsLength = false;
    boolean wantsIndexes = false;
    boolean withLengths = false;
    long shortest = 0;
    for (int at = 3; at < in.size(); ) {
      switch (in.option(at++)) {
        case "LEN" -> wantsLength = true;
        case "IDX" -> wantsIndexes = true;
        case "WITHMATCHLEN" -> withLengths = true;
        case "MINMATCHLEN" -> shortest = in.integer(at++);
        default -> throw CommandException.syntax();
      }
    }
    if (wantsLength && wantsIndexes) {
      throw new CommandException(
          "ERR If you want both the length and indexes, please just use IDX.");
    }
    keys.spend(((long) first.length + EXTRA_ROWS) * second.length / PAIRS_PER_UNIT);
    keys.spend(first.length / PAIRS_PER_UNIT);
    long pairs = (long) first.length * second.length;
    keys.hold(pairs / Byte.SIZE + (long) Integer.BYTES * second.length, 1);
    if (pairs > Integer.MAX_VALUE) { // Redis ends at a sixteenth of that
      throw new CommandException(
          "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
    }
    ByteArrayOutputStream common = new ByteArrayOutputStream();
    List<ReplyValue> shown = new ArrayList<>();
    for (Match match : matches(first, second).reversed()) {
      common.write(first, match.inFirst, match.length);
      if (match.length >= shortest) {
        shown.add(match.reply(withLengths));
      }
    }
    ReplyValue length = ReplyValue.integer(common.size());
    if (wantsIndexes) {
      ReplyValue matches = ReplyValue.array(shown.reversed());
      return ReplyValue.map(
          List.of(ReplyValue.text("matches"), matches, ReplyValue.text("len"), length));
    }
    return wantsLength ? length : ReplyValue.bulk(Bytes.wrap(common.toByteArray()));
  }

  private static byte[] string(Keys keys, Key key) {
    if (keys.collectionType(key) != null) {
      throw new CommandException("ERR The specified keys must contain string values");
    }
    return Objects.requireNonNullElse(keys.string(key), Bytes.EMPTY).array();
  }

  /** The matches from the last to the first. Of equally long subsequences, it finds Redis' one. */
  private static List<Match> matches(byte[] first, byte[] second) {
    BitSet skipsFirst = choices(first, second);
    List<Match> matches = new ArrayList<>();
    int i = first.length;
    int j = second.length;
    while (i > 0 && j > 0) {
      int end = i;
      while (i > 0 && j > 0 && first[i - 1] == second[j - 1]) {
        i--;
        j--;
      }
      if (i < end) {
        matches.add(new Match(i, j, end - i));
      } else if (skipsFirst.get((i - 1) * second.length + j - 1)) {
        i--;
      } else {
        j--;
      }
    }
    return matches;
  }

  /** For each pair of prefixes: whether it is better to shorten the first than the second. */
  private static BitSet choices(byte[] first, byte[] second) {
    BitSet skipsFirst = new BitSet(first.length * second.length);
    int[] lengths = new int[second.length + 1];
    for (int i = 0; i < first.length; i++) {
      int diagonal = 0;
      for (int j = 0; j < second.length; j++) {
        int above = lengths[j + 1];
        if (above > lengths[j]) {
          skipsFirst.set(i * second.length + j);
        }
        lengths[j + 1] = first[i] == second[j] ? diagonal + 1 : Math.max(above, lengths[j]);
        diagonal = above;
      }
    }
    return skipsFirst;
  }
}
