package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A command on keys, declared in one line such as {@code read("llen", 2, ListCommands::length,
 * "Counts the elements of a list").fast()}. It serves all edges and transactions.
 *
 * @param name in lower case; a subcommand has its parent's name in front, as in {@code
 *     xinfo|groups}
 * @param arity the number of arguments including the name; if negative, the minimum
 * @param summary a sentence for {@code COMMAND DOCS} and the manual, without a full stop
 * @param waits counts only with {@link Trait#BLOCKING}
 */
public record DataCommand(
    String name,
    int arity,
    Action action,
    String summary,
    KeySpec keys,
    Set<Trait> traits,
    WaitRule waits)
    implements CommandInfo {
  /** What a command does. */
  public interface Action {
    /** Throws {@link CommandException}. */
    ReplyValue run(Arguments in, Keys keys);

    /**
     * The lowest feature level that has the command. A session refuses the command while the
     * cluster's level is lower. Only a command that the previous release lacks names one.
     */
    default int minLevel() {
      return 0;
    }
  }

  /**
   * An action that also reads keys which its arguments do not name, as {@code SORT … BY} does. Its
   * {@link KeySpec} must be movable.
   */
  public interface ReadsByPattern extends Action {
    /** Each such key starts with one of these names. Like a {@link KeySpec}, it never fails. */
    List<Bytes> prefixes(List<Bytes> arguments);
  }

  /** An action that reads what only the leader knows. It does not count as an access of its key. */
  public interface AsksLeader extends Action {}

  /** An action whose reply has another structure in RESP3. It returns that of RESP2. */
  public interface DiffersInResp3 extends Action {
    ReplyValue inResp3(List<Bytes> arguments, ReplyValue reply);
  }

  /** The flags of Redis' command table that a command on keys may have. */
  public enum Trait {
    WRITE,
    /** It may add data, so it is refused while memory is full. Other commands may add a little. */
    DENYOOM,
    FAST,
    /** It may reply with {@link ReplyValue.Blocked}. */
    BLOCKING,
    DANGEROUS
  }

  /** A command that reads the key in its first argument. */
  public static DataCommand read(String name, int arity, Action action, String summary) {
    return of(name, arity, action, summary, KeySpec.Access.READ);
  }

  /** A command that changes the key in its first argument, and returns none of its data. */
  public static DataCommand write(String name, int arity, Action action, String summary) {
    return of(name, arity, action, summary, KeySpec.Access.WRITE).with(Trait.WRITE);
  }

  /** A command that changes the key in its first argument, and returns data of it. */
  public static DataCommand update(String name, int arity, Action action, String summary) {
    return write(name, arity, action, summary).keys(KeySpec.ONE);
  }

  private static DataCommand of(
      String name, int arity, Action action, String summary, KeySpec.Access access) {
    Set<Trait> none = EnumSet.noneOf(Trait.class);
    return new DataCommand(
        name, arity, action, summary, KeySpec.at(1, access), none, WaitRule.ALONE);
  }

  public DataCommand keys(KeySpec other) {
    return new DataCommand(name, arity, action, summary, other, traits, waits);
  }

  public DataCommand with(Action other) {
    return new DataCommand(name, arity, other, summary, keys, traits, waits);
  }

  public DataCommand with(Trait trait) {
    Set<Trait> more = EnumSet.of(trait);
    more.addAll(traits);
    return new DataCommand(name, arity, action, summary, keys, more, waits);
  }

  public DataCommand fast() {
    return with(Trait.FAST);
  }

  public DataCommand denyOom() {
    return with(Trait.DENYOOM);
  }

  public DataCommand blocking(WaitRule rule) {
    return new DataCommand(name, arity, action, summary, keys, traits, rule).with(Trait.BLOCKING);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /**
   * The step that runs this command at the latest feature level, for a caller that sends it to no
   * other node. Throws the command's error if the arguments name no key.
   */
  public Step.Call step(List<Bytes> arguments, int database, long epochMillis, long seed) {
    return step(arguments, database, epochMillis, seed, ClusterView.Node.LATEST);
  }

  /** The same with the behaviour of the cluster's feature level. */
  public Step.Call step(
      List<Bytes> arguments, int database, long epochMillis, long seed, int clusterLevel) {
    checkArity(arguments);
    List<KeySpec.Use> uses = keys.find(arguments);
    if (uses.isEmpty()) {
      var context = new CommandContext.InShard(database, epochMillis, seed);
      var _ = action.run(new Arguments(name, arguments, context, List.of()), new NoKeys());
      throw CommandException.syntax();
    }
    List<Integer> positions =
        uses.size() == 1
            ? List.of(uses.getFirst().position())
            : uses.stream().map(KeySpec.Use::position).toList();
    int level = Math.max(clusterLevel, action.minLevel());
    boolean isPop = Feature.RETURN_DEADLINES.isIn(level) && Popped.isPop(arguments.getFirst());
    long own = isPop ? 0 : seed; // see Popped
    return new Step.Call(
        new CommandCall(arguments, positions, database, epochMillis, own, level), has(Trait.WRITE));
  }

  public ReplyValue run(CommandCall call, Keys data) {
    checkArity(call.words());
    var context =
        new CommandContext.InShard(call.database(), call.epochMillis(), call.seed(), call.level());
    return action.run(new Arguments(name, call.words(), context, call.keyPositions()), data);
  }

  private void checkArity(List<Bytes> arguments) {
    if (!takes(arguments.size())) {
      throw CommandException.arity(name);
    }
  }
}
