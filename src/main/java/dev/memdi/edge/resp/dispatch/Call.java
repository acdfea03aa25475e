package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One command from a client, with its arguments. */
public record Call(Command command, List<Bytes> words, Client client, RespBackend backend) {
  public int size() {
    return words.size();
  }

  /** The refusal of a command that may add data, if a shard of its keys is known to be full. */
  public Optional<Refusal.Busy> lackOfRoom() {
    Router router = client.router();
    return command.has(Command.Flag.DENYOOM) && router.isMemoryFull()
        ? router.lackOfRoom(keys().stream().mapToInt(key -> router.shardOf(new Key(key))))
        : Optional.empty();
  }

  /** Throws the error for a {@link #lackOfRoom}. */
  public void requireRoom() {
    Optional<Refusal.Busy> lack = lackOfRoom();
    if (lack.isPresent()) {
      throw Errors.of(lack.get());
    }
  }

  public Bytes word(int at) {
    return words.get(at);
  }

  public String text(int at) {
    return words.get(at).utf8();
  }

  /** An argument in upper case, for comparison with the names of options. */
  public String option(int at) {
    return WireRequest.text(words.get(at)).toUpperCase(Locale.ROOT);
  }

  public Key key(int at) {
    return new Key(words.get(at));
  }

  /** A step that is refused if its key holds a collection. */
  public Step onString(Step step) {
    return client.router().allowsCollections() ? new Step.OnStrings(step) : step;
  }

  /** The arguments from {@code from} on, as keys. */
  public List<Key> keys(int from) {
    List<Key> keys = new ArrayList<>(words.size() - from);
    for (int i = from; i < words.size(); i++) {
      keys.add(key(i));
    }
    return keys;
  }

  /** The arguments at the positions of keys, without validation. */
  public List<Bytes> keys() {
    return command.keys().of(words);
  }

  public long integer(int at) {
    return Numbers.integer(words.get(at)).orElseThrow(CommandException::notAnInteger);
  }

  /** Fails unless the keys lie in one shard. */
  public void inOneShard(List<Key> keys) {
    Router router = client.router();
    int shard = router.shardOf(keys.getFirst());
    if (keys.stream().anyMatch(key -> router.shardOf(key) != shard)) {
      throw Errors.of(new Refusal.CrossShard());
    }
  }

  /** Fails unless the argument is 0, the number of the only database. */
  public void checkDatabase(int at) {
    if (integer(at) != 0) {
      throw new CommandException("ERR DB index is out of range");
    }
  }

  /** Fails if a subcommand has more than one argument. */
  public void checkAtMostOneArgument() {
    if (size() > 3) {
      throw new CommandException(
          "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
              .formatted(WireRequest.shortened(word(1)), option(0)));
    }
  }

  /** Fails unless the client's user may use this command. The router checks its keys. */
  public void checkRights() {
    client.node().check(command.name(), command.needs(), words);
  }
}
