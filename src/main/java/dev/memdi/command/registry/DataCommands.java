package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.bitmap.BitmapCommands;
import dev.memdi.command.dump.DumpCommands;
import dev.memdi.command.geo.GeoCommands;
import dev.memdi.command.hash.FieldTtlCommands;
import dev.memdi.command.hash.HashCommands;
import dev.memdi.command.hash.RandomFieldCommand;
import dev.memdi.command.hyperloglog.HyperLogLogCommands;
import dev.memdi.command.key.ExpiryCommands;
import dev.memdi.command.key.KeyCommands;
import dev.memdi.command.key.MemoryCommands;
import dev.memdi.command.key.ObjectCommands;
import dev.memdi.command.list.ListCommands;
import dev.memdi.command.scan.ScanCommands;
import dev.memdi.command.set.SetAlgebraCommands;
import dev.memdi.command.set.SetTypeCommands;
import dev.memdi.command.sort.SortCommand;
import dev.memdi.command.sortedset.SortedSetCommands;
import dev.memdi.command.stream.StreamCommands;
import dev.memdi.command.stream.StreamPieces;
import dev.memdi.command.string.NumberCommands;
import dev.memdi.command.string.StringCommands;
import dev.memdi.command.string.SubsequenceCommand;
import dev.memdi.command.types.DataTypes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All commands on keys. A new group needs a line here, unless it is the module of a type. */
public final class DataCommands {
  /**
   * Commands of one type.
   *
   * @param name the group in Redis' documentation
   * @param category its ACL categories, separated by spaces; empty if it has none
   */
  public record Group(String name, String category, List<DataCommand> commands) {}

  private static final List<Group> GROUPS = new ArrayList<>();

  /** By the name in lower and in upper case. */
  private static final Map<Bytes, DataCommand> NAMED = new LinkedHashMap<>();

  static {
    add("string", "string", StringCommands.rows());
    add("string", "string", NumberCommands.rows());
    add("memdi", "string", KeyCommands.comparingRows());
    add("generic", "keyspace", KeyCommands.rows());
    add("generic", "keyspace", ExpiryCommands.rows());
    add("generic", "keyspace", ObjectCommands.rows());
    add("generic", "keyspace", DumpCommands.rows());
    add("server", "", MemoryCommands.rows());
    add("hash", "hash", HashCommands.rows());
    add("hash", "hash", FieldTtlCommands.rows());
    add("set", "set", SetTypeCommands.rows());
    add("list", "list", ListCommands.rows());
    add("memdi", "list", ListCommands.comparingRows());
    add("string", "string", SubsequenceCommand.rows());
    add("hash", "hash", RandomFieldCommand.rows());
    add("set", "set", SetAlgebraCommands.rows());
    add("bitmap", "bitmap", BitmapCommands.rows());
    add("hyperloglog", "hyperloglog", HyperLogLogCommands.rows());
    add("generic", "set sortedset list", SortCommand.rows());
    add("stream", "stream", StreamCommands.rows());
    add("memdi", "stream", List.of(StreamPieces.row()));
    add("sorted-set", "sortedset", SortedSetCommands.rows());
    add("geo", "geo", GeoCommands.rows());
    DataTypes.modules().forEach(it -> add(it.group(), it.category(), it.commands()));
    add("generic", "keyspace", ScanCommands.keyRows());
    add("server", "keyspace", ScanCommands.serverRows());
    add("hash", "hash", List.of(ScanCommands.HSCAN));
    add("set", "set", List.of(ScanCommands.SSCAN));
    add("sorted-set", "sortedset", List.of(ScanCommands.ZSCAN));
  }

  private DataCommands() {}

  private static void add(String group, String category, List<DataCommand> commands) {
    GROUPS.add(new Group(group, category, commands));
    for (DataCommand command : commands) {
      NAMED.put(Bytes.utf8(command.name()), command);
      NAMED.put(Bytes.utf8(command.name().toUpperCase(Locale.ROOT)), command);
    }
  }

  /** The names of all commands, in lower and in upper case. */
  public static List<Bytes> names() {
    return List.copyOf(NAMED.keySet());
  }

  public static List<Group> all() {
    return List.copyOf(GROUPS);
  }

  /**
   * The command of a request, which a shard runs. Throws {@link CommandException} if there is none.
   */
  public static DataCommand of(List<Bytes> arguments) {
    DataCommand found = find(arguments);
    if (found == null || found.action() instanceof ScanCommands.Paged) {
      throw new CommandException("ERR unknown command '%s'".formatted(arguments.getFirst()));
    }
    return found;
  }

  /** Like {@link #of}, but it also finds the scans and flushes; null if there is none. */
  public static @Nullable DataCommand find(List<Bytes> arguments) {
    DataCommand found = NAMED.get(arguments.get(0)); // getFirst is megamorphic
    if (found != null) {
      return found;
    }
    String name = Arguments.lower(arguments.getFirst());
    found = NAMED.get(Bytes.utf8(name));
    return found == null && arguments.size() > 1
        ? NAMED.get(Bytes.utf8(name + "|" + Arguments.lower(arguments.get(1))))
        : found;
  }

  /** The operation that runs a command in its shard. */
  public static Operation operation(Step.Call step) {
    return step.writes()
        ? new Operation.Steps(List.of(), List.of(step))
        : new Operation.Call(step.call());
  }

  /** See {@link DataCommand#step(List, int, long, long)}. Throws {@link CommandException}. */
  public static Step.Call step(List<Bytes> arguments, int database, long epochMillis, long seed) {
    return step(arguments, database, epochMillis, seed, ClusterView.Node.LATEST);
  }

  /** A tool's command on one stored key. The node that gets it chooses its time and its seed. */
  public static Step.Call stepOn(Key key, String command, List<Bytes> arguments) {
    List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(command), Database.name(key)));
    words.addAll(arguments);
    return step(words, Database.of(key), 0, 0);
  }

  /** The same with the behaviour of the cluster's feature level. */
  public static Step.Call step(
      List<Bytes> arguments, int database, long epochMillis, long seed, int clusterLevel) {
    if (arguments.isEmpty()) {
      throw new CommandException("ERR a command needs at least its name");
    }
    return of(arguments).step(arguments, database, epochMillis, seed, clusterLevel);
  }

  /** The outcome of an {@link #operation}, with a {@link Result.Replied} if it is done. */
  public static Outcome outcome(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done done)) {
      return outcome;
    }
    Result result =
        done.result() instanceof Result.Many(var only) ? only.getFirst() : done.result();
    return Outcome.of(result, done.assurance());
  }

  /** The keys as the command's row finds them. An unknown command fails without using any. */
  static List<KeySpec.Use> uses(CommandCall call) {
    try {
      return of(call.words()).keys().find(call.words());
    } catch (CommandException unknown) {
      return List.of();
    }
  }

  /** The prefixes of the keys that a call may read besides those that it names. */
  public static List<Key> prefixes(CommandCall call) {
    DataCommand command = find(call.words());
    return command != null && command.action() instanceof DataCommand.ReadsByPattern action
        ? action.prefixes(call.words()).stream()
            .map(prefix -> Database.key(call.database(), prefix))
            .toList()
        : List.of();
  }
}
