package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands on the definitions of search indexes. Each is a {@link Step.Script}, because only a
 * coordinator knows which shards the keyspace has when the change commits.
 */
public enum IndexCommand {
  CREATE("ft.create", -2),
  ALTER("ft.alter", -2),
  DROPINDEX("ft.dropindex", -2),
  ALIASADD("ft.aliasadd", 3),
  ALIASUPDATE("ft.aliasupdate", 3),
  ALIASDEL("ft.aliasdel", 2),
  LIST("ft._list", 1),
  /** Internal: creates or replaces an index from its stored form. */
  RESTORE("ft._restore", 2),
  /** Internal: gives all shards the same definitions of the named indexes. */
  REPAIR("ft._repair", -2),
  /** Internal: continues {@code FT.DROPINDEX DD}, given a name, an identity and the last key. */
  CONTINUE_DROP("ft._continuedrop", 4);

  public static final String UNKNOWN_INDEX = "Unknown index name";
  public static final String INDEX_EXISTS = "Index already exists";

  private static final int MAX_WORD_BYTES = 16;

  private final String word;
  private final int arity;

  IndexCommand(String word, int arity) {
    this.word = word;
    this.arity = arity;
  }

  /** The name in lower case. */
  public String word() {
    return word;
  }

  /** The number of arguments including the name; if negative, the minimum. */
  public int arity() {
    return arity;
  }

  /** The name for permissions and the audit log. */
  public String publicWord() {
    return switch (this) {
      case RESTORE, REPAIR -> CREATE.word;
      case CONTINUE_DROP -> DROPINDEX.word;
      default -> word;
    };
  }

  public static Optional<IndexCommand> of(List<Bytes> arguments) {
    Bytes name = arguments.isEmpty() ? Bytes.EMPTY : arguments.getFirst();
    if (name.length() < 3 || name.at(2) != '.' || name.length() > MAX_WORD_BYTES) {
      return Optional.empty(); // every script passes here
    }
    String lower = Arguments.lower(name);
    return Stream.of(values()).filter(command -> command.word.equals(lower)).findFirst();
  }

  /** Throws {@link CommandException} for a wrong number of arguments. */
  public void checkArity(List<Bytes> arguments) {
    if (arity >= 0 ? arguments.size() != arity : arguments.size() < -arity) {
      throw CommandException.arity(word);
    }
  }

  /** The step for a command's name and arguments, which the coordinator checks. */
  public static Step.Script step(List<Bytes> arguments) {
    return new Step.Script(arguments, List.of(), 0, 0, 0);
  }

  /** The command that must follow, if this reply is of a deletion that has more pages. */
  public static Optional<List<Bytes>> continuation(ReplyValue reply) {
    return reply instanceof ReplyValue.Aggregate(var shape, var items)
            && shape == ReplyValue.Shape.ARRAY
        ? Optional.of(items.stream().map(item -> ((ReplyValue.Bulk) item).bytes()).toList())
        : Optional.empty();
  }
}
