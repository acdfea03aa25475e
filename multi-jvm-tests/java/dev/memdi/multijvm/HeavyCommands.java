package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.ExampleRequests;
import dev.memdi.edge.resp.ExampleRequests.Example;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.multijvm.SmallHeaps.Fill;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends commands with their longest and with their most arguments, through all nodes at once. A
 * request begins just below the highest threshold, and shrinks until no limit refuses it. So each
 * is tried at the largest size that the node accepts.
 */
final class HeavyCommands {
  private static final int MIB = 1 << 20;
  private static final int MAX_VALUE = 16 * MIB;

  private static final long MAX_KEY = 64 << 10;

  /** What {@code OperationSize} counts for a short argument. */
  static final int ARGUMENT_BYTES = 57;

  private static final Pattern EXCESS =
      Pattern.compile("(\\d+) bytes is over the limit of (\\d+)\\D");

  /** The arguments of these commands have ended a node. Each run tries them on full nodes. */
  private static final List<String> ONCE_FATAL =
      List.of(
          ("acl|deluser blpop bzmpop client|setname hpttl hset mset sadd set subscribe watch zincrby")
              .split(" "));

  /** A command with large arguments from each further group of the table. */
  private static final List<String> OF_OTHER_GROUPS =
      List.of(
          ("bf.madd bitfield cluster|keyslot del eval ft.search geoadd json.set pfadd"
                  + " sentinel|master vset xadd")
              .split(" "));

  /** A command, and the conditions that it meets. */
  record Trial(Example example, Fill fill, boolean inTransaction) {
    @Override
    public String toString() {
      return name(example) + ", " + fill + (inTransaction ? ", in a transaction" : "");
    }
  }

  private HeavyCommands() {}

  /** Returns the trials for a single node. The soak has the whole table. */
  static List<Trial> ofOneNode() throws IOException {
    List<Trial> trials = trials(ONCE_FATAL, OF_OTHER_GROUPS, 1);
    assertThat(trials)
        .extracting(trial -> trial.example().command().group())
        .containsAll(table().stream().map(example -> example.command().group()).toList());
    return trials;
  }

  /**
   * Returns the trials for a cluster, where each costs several times as much: a forwarded read that
   * has ended a node, and a script. {@link KnownCrowdsIT} has the largest writes.
   *
   * @param stride the soak adds one of that many commands of the table, and the next seed the next
   */
  static List<Trial> ofCluster(int stride) throws IOException {
    return trials(List.of("hpttl"), List.of("eval"), stride);
  }

  private static List<Example> table() {
    List<Example> table = ExampleRequests.all().stream().filter(Example::hasArguments).toList();
    assertThat(table).hasSizeGreaterThan(250);
    return table;
  }

  /**
   * Returns these commands and all that no release has, ordered by their fill.
   *
   * @param others the commands whose conditions the seed chooses
   */
  private static List<Trial> trials(List<String> whenFull, List<String> others, int stride)
      throws IOException {
    List<Example> table = table();
    assertThat(table).extracting(HeavyCommands::name).containsAll(whenFull).containsAll(others);
    List<String> released = released();
    List<Example> chosen = new ArrayList<>();
    for (int i = 0; i < table.size(); i++) {
      String name = name(table.get(i));
      boolean hasTurn = TestProfile.isSoak() && (i + TestProfile.firstSeed()) % stride == 0;
      if (hasTurn || others.contains(name) || !released.contains(name)) {
        chosen.add(table.get(i));
      }
    }
    Random random = new Random(TestProfile.firstSeed());
    Collections.shuffle(chosen, random);
    List<Trial> trials = new ArrayList<>();
    for (Example example : chosen) {
      Fill fill = Fill.values()[trials.size() % Fill.values().length];
      boolean inTransaction =
          random.nextInt(4) == 0 && example.command().mode() != Command.Mode.NO_MULTI;
      trials.add(new Trial(example, fill, inTransaction));
    }
    table.stream()
        .filter(example -> whenFull.contains(name(example)))
        .forEach(example -> trials.add(new Trial(example, Fill.FULL, false)));
    trials.sort(Comparator.comparing(Trial::fill));
    return trials;
  }

  private static List<String> released() throws IOException {
    try (InputStream in = ExampleRequests.class.getResourceAsStream("released-commands.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .flatMap(line -> Stream.of(line.split(" ")))
          .toList();
    }
  }

  static void run(SmallHeaps cluster, Trial trial) throws Exception {
    Example example = trial.example();
    cluster.fill(trial.fill());
    shrink(cluster, trial, "longest", bytes -> example.longest(bytes, MAX_VALUE));
    if (example.command().arity() < 0) {
      shrink(cluster, trial, "most", bytes -> example.most(bytes / ARGUMENT_BYTES));
    }
  }

  /**
   * The limits of a message and a value, and those of docs/internals/memory.md on a write's copies.
   */
  private static List<Long> thresholds(Fill fill) {
    long room = 74L * MIB + fill.freeBytes();
    return Stream.concat(
            Stream.of(32L * MIB, 17L * MIB, 4L * MIB, MAX_KEY),
            Stream.of(5, 7, 8, 10, 16).map(copies -> room / copies))
        .filter(bytes -> bytes <= 32L * MIB)
        .sorted(Collections.reverseOrder())
        .toList();
  }

  private static void shrink(
      SmallHeaps cluster, Trial trial, String how, IntFunction<List<String>> request)
      throws Exception {
    Example example = trial.example();
    long ceiling = Long.MAX_VALUE;
    for (long threshold : thresholds(trial.fill())) {
      if (threshold > ceiling) {
        continue;
      }
      int bytes = (int) (threshold - threshold / 100);
      String[] arguments = request.apply(bytes).toArray(String[]::new);
      String what = "%s (%s, %d bytes)".formatted(trial, how, bytes);
      if (name(example).startsWith("ft.")) {
        var _ = cluster.send(0, "FT.CREATE heavy PREFIX 1 indexed: SCHEMA t TAG".split(" "), false);
      }
      long begun = System.nanoTime();
      List<String> replies =
          SmallHeaps.atOnce(
              cluster.nodes.size(), node -> cluster.send(node, arguments, trial.inTransaction()));
      System.out.printf(
          "%s: %s in %d ms%n", what, replies, (System.nanoTime() - begun) / 1_000_000);
      cluster.assertAlive(what);
      assertThat(replies).as(what).noneMatch(reply -> reply.contains("internal error"));
      if (example.command().has(Command.Flag.WRITE)
          && !replies.stream().allMatch(reply -> reply.startsWith("-E"))) {
        cluster.emptyDatabase();
      }
      ceiling = ceilingAfter(bytes, replies.getFirst());
      if (!replies.stream().allMatch(reply -> reply.contains("over the limit"))) {
        return;
      }
    }
  }

  /**
   * Returns the highest threshold that is worth a try after this refusal. Each refused request
   * costs much CPU time, so only the soak tries sizes whose share of the refused count is over the
   * limit.
   */
  private static long ceilingAfter(long bytes, String refusal) {
    if (refusal.contains("the key of")) {
      return MAX_KEY;
    }
    Matcher excess = EXCESS.matcher(refusal);
    if (TestProfile.isSoak() || !excess.find()) {
      return Long.MAX_VALUE;
    }
    long fits = bytes * Long.parseLong(excess.group(2)) / Long.parseLong(excess.group(1));
    // A write counts fewer copies below 17 MiB, so the share tells nothing about those sizes.
    return Math.max(fits + fits / 10, bytes > 17L * MIB ? 17L * MIB : MAX_KEY);
  }

  private static String name(Example example) {
    return example.command().name();
  }
}
