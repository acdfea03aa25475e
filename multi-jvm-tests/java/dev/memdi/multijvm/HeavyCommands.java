package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.ExampleRequests;
import dev.memdi.edge.resp.ExampleRequests.Example;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Sends each command of the table with its longest and with its most arguments, through all nodes
 * at once. A request begins just below the highest threshold, and shrinks until no limit refuses
 * it. So each is tried at the largest size that the node accepts. The seed chooses how full the
 * memory is for a command, and whether it runs in a transaction.
 */
final class HeavyCommands {
  private static final int MIB = 1 << 20;
  private static final int MAX_VALUE = 16 * MIB;

  private static final long MAX_KEY = 64 << 10;

  /** What {@code OperationSize} counts for a short argument. */
  private static final int ARGUMENT_BYTES = 57;

  private final SmallHeaps cluster;
  private final Random random = new Random(TestProfile.firstSeed());
  private final List<String> fatal = new ArrayList<>();
  private List<Long> thresholds = List.of();

  HeavyCommands(SmallHeaps cluster) {
    this.cluster = cluster;
  }

  /** Tries one command of each {@code stride}. */
  void run(int stride) throws Exception {
    run(stride, "");
  }

  /** Likewise, among the commands whose names have that prefix. */
  void run(int stride, String prefix) throws Exception {
    List<Example> examples = new ArrayList<>(ExampleRequests.all());
    examples.removeIf(example -> !example.hasArguments());
    assertThat(examples).hasSizeGreaterThan(250);
    examples.removeIf(example -> !name(example).startsWith(prefix));
    Collections.shuffle(examples, random);
    SmallHeaps.Fill[] fills = SmallHeaps.Fill.values();
    for (SmallHeaps.Fill fill : fills) {
      cluster.fill(fill);
      thresholds = thresholds(fill);
      for (int i = fill.ordinal(); i < examples.size(); i += fills.length * stride) {
        Example example = examples.get(i);
        shrink(example, fill + ", longest", bytes -> example.longest(bytes, MAX_VALUE));
        if (example.command().arity() < 0) {
          shrink(example, fill + ", most", bytes -> example.most(bytes / ARGUMENT_BYTES));
        }
      }
    }
    assertThat(fatal).as("commands that have ended a node").isEmpty();
  }

  /** Tries one command with its longest arguments, while the memory is full. */
  void runWhenFull(String command) throws Exception {
    Example example =
        ExampleRequests.all().stream()
            .filter(it -> name(it).equals(command))
            .findAny()
            .orElseThrow();
    cluster.fill(SmallHeaps.Fill.FULL);
    thresholds = thresholds(SmallHeaps.Fill.FULL);
    shrink(example, "longest", bytes -> example.longest(bytes, MAX_VALUE));
    assertThat(fatal).as("commands that have ended a node").isEmpty();
  }

  /**
   * The limits of a message and a value, and those of docs/internals/memory.md on a write's copies.
   */
  private static List<Long> thresholds(SmallHeaps.Fill fill) {
    long room = 74L * MIB + fill.freeBytes();
    return Stream.concat(
            Stream.of(32L * MIB, 17L * MIB, 4L * MIB, MAX_KEY),
            Stream.of(5, 7, 8, 10, 16).map(copies -> room / copies))
        .filter(bytes -> bytes <= 32L * MIB)
        .sorted(Collections.reverseOrder())
        .toList();
  }

  private void shrink(Example example, String how, IntFunction<List<String>> request)
      throws Exception {
    boolean inTransaction = random.nextInt(4) == 0;
    boolean isKey = false;
    for (long threshold : thresholds) {
      if (isKey && threshold > MAX_KEY) {
        continue;
      }
      int bytes = (int) (threshold - threshold / 100);
      String[] arguments = request.apply(bytes).toArray(String[]::new);
      String what =
          "%s (%s, %d bytes, MULTI: %s)".formatted(name(example), how, bytes, inTransaction);
      if (name(example).startsWith("ft.")) {
        var _ =
            send(cluster, 0, "FT.CREATE heavy PREFIX 1 indexed: SCHEMA t TAG".split(" "), false);
      }
      long begun = System.nanoTime();
      List<String> replies =
          SmallHeaps.atOnce(
              cluster.nodes.size(), node -> send(cluster, node, arguments, inTransaction));
      System.out.printf(
          "%s: %s in %d ms%n", what, replies, (System.nanoTime() - begun) / 1_000_000);
      if (cluster.restartEnded()) { // so that one run finds all such commands
        System.out.println("a node has ended");
        fatal.add(what);
      }
      cluster.assertAlive(what);
      assertThat(replies).as(what).noneMatch(reply -> reply.contains("internal error"));
      if (example.command().has(Command.Flag.WRITE)
          && !replies.stream().allMatch(reply -> reply.startsWith("-E"))) {
        emptyDatabase(cluster);
      }
      isKey = replies.getFirst().contains("the key of");
      if (!replies.stream().allMatch(reply -> reply.contains("over the limit"))) {
        return;
      }
    }
  }

  private static String name(Example example) {
    return example.command().name();
  }

  /** Returns the beginning of the last reply, or of the first error. */
  static String send(SmallHeaps cluster, int node, String[] arguments, boolean inTransaction) {
    try (RawRespClient client = cluster.client(node).withoutTimeout()) {
      String reply = inTransaction ? client.call("MULTI") : "";
      reply = reply.startsWith("-") ? reply : client.call(arguments);
      reply = reply.equals("+QUEUED") ? client.call("EXEC") : reply;
      return reply.substring(0, Math.min(reply.length(), 120));
    } catch (UncheckedIOException e) {
      return "closed"; // the heap guard may do that
    }
  }

  /** Also shows that the cluster serves again. */
  static void emptyDatabase(SmallHeaps cluster) {
    Await.until(
        "the cluster to serve",
        () -> {
          String reply = send(cluster, 0, new String[] {"FLUSHDB"}, false);
          return Await.unless(reply.equals("+OK"), reply);
        });
  }
}
