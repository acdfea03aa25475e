package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A command as {@code SLOWLOG} and {@code MONITOR} show it. It has no secrets, and only a user that
 * may read its keys gets its arguments.
 *
 * @param keys the positions of the keys among the arguments
 */
public record ShownCommand(
    Command command,
    List<Bytes> words,
    List<Integer> keys,
    String keyspace,
    String address,
    String clientName) {
  private static final Bytes REDACTED = Bytes.utf8("(redacted)");
  private static final Pattern SECRET_PARAMETER = Pattern.compile("pass|auth|secret");
  private static final int MAX_ARGUMENTS = 32;
  private static final int MAX_BYTES = 128;
  private static final int MAX_KEPT_BYTES = 2 << 10;

  static ShownCommand of(Command command, List<Bytes> words, Client client, String address) {
    return of(command, words, client.router().keyspace().name(), address, client.name());
  }

  private static ShownCommand of(
      Command command, List<Bytes> words, String keyspace, String address, String clientName) {
    return new ShownCommand(
        command,
        redacted(words, at -> isSecret(command, words, at)),
        command.keys().find(words).stream().map(KeySpec.Use::position).toList(),
        keyspace,
        address,
        clientName);
  }

  /**
   * Under load, most entries leave the log unread. So a small one without secrets is built on
   * demand.
   */
  static Supplier<ShownCommand> forSlowLog(Command command, WireRequest request, Client client) {
    String keyspace = client.router().keyspace().name();
    String address = client.address();
    String name = client.name();
    Supplier<ShownCommand> later =
        () -> of(command, request.words(), keyspace, address, name).shortened();
    boolean mayHaveSecret = command.has(Command.Flag.ADMIN) || command.has(Command.Flag.NO_AUTH);
    if (!mayHaveSecret && request.weight() + name.length() <= MAX_KEPT_BYTES) {
      return later;
    }
    ShownCommand now = later.get();
    return () -> now;
  }

  /** A mistyped command may have its secret anywhere, so more is hidden than in Redis. */
  private static boolean isSecret(Command command, List<Bytes> words, int at) {
    return switch (command.name()) {
      case "auth" -> at > 0;
      case "hello" -> at > 1 && !Arguments.lower(words.get(at)).equals("auth");
      case "acl|setuser", "acl|dryrun" -> at > 1;
      case "config|set" ->
          at > 2 && SECRET_PARAMETER.matcher(Arguments.lower(words.get(at - 1))).find();
      default -> false;
    };
  }

  private static List<Bytes> redacted(List<Bytes> words, IntPredicate hides) {
    return IntStream.range(0, words.size())
        .mapToObj(at -> hides.test(at) ? REDACTED : words.get(at))
        .toList();
  }

  /** The command within the bounds of Redis' slow log. */
  private ShownCommand shortened() {
    int kept = words.size() > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : words.size();
    List<Bytes> few = new ArrayList<>(words.stream().limit(kept).map(ShownCommand::cut).toList());
    if (kept < words.size()) {
      few.add(Bytes.utf8("... (" + (words.size() - kept) + " more arguments)"));
    }
    List<Integer> left = keys.stream().filter(at -> at < kept).toList();
    return new ShownCommand(
        command, few, left, keyspace, address, cut(Bytes.utf8(clientName)).utf8());
  }

  private static Bytes cut(Bytes argument) {
    int more = argument.length() - MAX_BYTES;
    return more <= 0
        ? argument
        : Bytes.copyOf(argument.array(), 0, MAX_BYTES)
            .concat(Bytes.utf8("... (" + more + " more bytes)"));
  }

  public List<Bytes> argumentsFor(User viewer) {
    return isVisibleTo(viewer)
        ? words
        : redacted(words, at -> at > (command.isSubcommand() ? 1 : 0));
  }

  private boolean isVisibleTo(User viewer) {
    Prefixes channels = viewer.grants().channels(Verb.SUBSCRIBE);
    if (command.isIn(Category.PUBSUB)) {
      return (command.name().endsWith("publish") && words.size() > 1)
          ? channels.contains(words.get(1))
          : channels.isAll();
    }
    if (command.has(Command.Flag.ADMIN)) {
      CommandPermissions permissions = viewer.grants().commands();
      return permissions.areStated()
          ? permissions.allow(command.name())
          : command.needs().isMetBy(viewer);
    }
    Prefixes readable = viewer.grants().keys(Verb.READ, keyspace);
    // patterns and the arguments of scripts may name any key
    return (keys.isEmpty() || command.isIn(Category.SCRIPTING) || command.name().startsWith("sort"))
        ? readable.isAll()
        : keys.stream().allMatch(at -> readable.contains(words.get(at)));
  }
}
