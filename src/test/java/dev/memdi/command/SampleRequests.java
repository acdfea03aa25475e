package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.scan.ScanCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Derives requests from the row of a command, so that tests cover a new command without an edit.
 * Their keys are in one shard. Their other arguments need not make sense, unless a plan needs that.
 */
public final class SampleRequests {
  /** Arguments that may add keys or permissions. */
  private static final List<String> OPTIONS =
      List.of("STREAMS", "STORE", "STOREDIST", "GET", "IFEQ", "PERSIST");

  private SampleRequests() {}

  /** The groups whose commands a shard runs. */
  public static List<DataCommands.Group> groups() {
    return DataCommands.all().stream()
        .filter(group -> !(group.commands().getFirst().action() instanceof ScanCommands.Paged))
        .toList();
  }

  /** The first request is the shortest, and the last one needs the most permissions. */
  public static List<List<String>> of(DataCommand row) {
    List<String> name = List.of(row.name().split("\\|", -1));
    List<List<String>> requests = new ArrayList<>();
    int max = row.arity() > 0 ? row.arity() : 2 - row.arity();
    for (int size = Math.abs(row.arity()); size <= max; size++) {
      for (String number : List.of("1", "2")) {
        List<String> plain = new ArrayList<>(name);
        plain.addAll(Collections.nCopies(size - name.size(), number));
        requests.add(plain);
        for (int at = size - 1; at >= name.size(); at--) {
          for (String option : OPTIONS) {
            List<String> other = new ArrayList<>(plain);
            other.set(at, option);
            requests.add(other);
          }
        }
      }
    }
    List<List<String>> usable =
        requests.stream()
            .map(request -> withKeys(row, request))
            .filter(request -> permissions(row, request) > 0 && isPlanned(row, request))
            .toList();
    assertThat(usable).as("requests with keys for " + row.name()).isNotEmpty();
    return List.of(
        usable.getFirst(),
        Collections.max(
            usable,
            Comparator.<List<String>>comparingInt(request -> permissions(row, request))
                .thenComparing(
                    request -> row.action() instanceof Planner && request.contains("PERSIST"))));
  }

  public static List<Bytes> bytes(List<String> arguments) {
    return arguments.stream().map(Bytes::utf8).toList();
  }

  private static List<String> withKeys(DataCommand row, List<String> request) {
    List<String> named = new ArrayList<>(request);
    for (KeySpec.Use use : row.keys().find(bytes(request))) {
      named.set(use.position(), "{sample}" + use.position() + ".");
    }
    return named;
  }

  private static int permissions(DataCommand row, List<String> request) {
    return row.keys().find(bytes(request)).stream()
        .mapToInt(use -> use.access() == KeySpec.Access.READ_WRITE ? 2 : 1)
        .sum();
  }

  private static boolean isPlanned(DataCommand row, List<String> request) {
    try {
      if (row.action() instanceof Planner planner) {
        var _ =
            planner.plan(
                new Arguments(row.name(), bytes(request), new CommandContext.InShard(0, 0, 0)));
      }
      return true;
    } catch (CommandException invalid) {
      return false;
    }
  }

  /** Whether Redis 7.4 lacks the command. */
  public static boolean needsRedis8(DataCommand row) {
    return row.name().matches("hgetdel|hgetex|hsetex|msetex|delex|xdelex|xackdel");
  }
}
