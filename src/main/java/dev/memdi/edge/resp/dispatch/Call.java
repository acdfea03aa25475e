package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Refusal;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats.ClientFlag;
import dev.memdi.edge.resp.client.GuardedNode;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.EdgeContext;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** One command from a client, with its arguments. */
public record Call(
    Command command, List<Bytes> words, Client client, RespBackend backend, int database)
    implements EdgeContext {
  /** A command in the database that the client has selected. */
  public Call(Command command, List<Bytes> words, Client client, RespBackend backend) {
    this(command, words, client, backend, client.database());
  }

  /** The arguments as a {@link Planner} takes them. */
  public Arguments in() {
    return new Arguments(command.name(), words, this);
  }

  @Override
  public boolean redirects() {
    return backend.redirection().isOn();
  }

  @Override
  public long epochMillis() {
    return backend.clock().epochMillis();
  }

  @Override
  public long seed() {
    return ThreadLocalRandom.current().nextLong();
  }

  @Override
  public GuardedRouter router() {
    return client.router();
  }

  public GuardedNode node() {
    return client.node();
  }

  /** Clients of Redis Cluster expect that a command stays in its slot. */
  @Override
  public boolean allowsAnyKeys() {
    return !redirects() && hasLeaders();
  }

  @Override
  public boolean readsAtLeaders() {
    return client.readsAtLeaders();
  }

  @Override
  public boolean touches() {
    return !client.stats().is(ClientFlag.NO_TOUCH)
        || !hasLeaders()
        || !Feature.KEY_USES.isIn(level());
  }

  /** Whether this is a flush that a coordinator can do, so that it may be in a transaction. */
  public boolean isAtomicFlush() {
    return command.name().startsWith("flush") && hasLeaders();
  }

  /** Whether this is in a transaction whose coordinator can also run commands on all keys. */
  public boolean joinsTransaction() {
    return client.transaction().isPresent() && hasLeaders();
  }

  public int size() {
    return words.size();
  }

  /** The refusal of a command that may add data, if a shard of its keys is known to be full. */
  public Optional<Refusal.Busy> lackOfRoom() {
    Router router = client.router().pinned();
    return command.has(Command.Flag.DENYOOM) && router.isMemoryFull()
        ? router.lackOfRoom(
            keys().stream().mapToInt(key -> router.shardOf(Database.key(database(), key))))
        : Optional.empty();
  }

  /** Whether this is a write that {@code min-replicas-to-write} forbids. */
  boolean lacksReplicas() {
    return backend.shared().minReplicas().refusesWrites(client.router())
        && command.has(Command.Flag.WRITE);
  }

  /** Whether a replica refuses this command at once. The Java client sends any request in one. */
  boolean writesOutsideScripts() {
    return command.has(Command.Flag.WRITE)
        || command.name().equals("memdi|hello")
        || command.name().equals("memdi|do");
  }

  /** Throws the error for a {@link #lackOfRoom}. */
  @Override
  public void requireCapacity() {
    CommandException.throwIf(lackOfRoom());
  }

  public Bytes argument(int at) {
    return words.get(at);
  }

  public String text(int at) {
    return words.get(at).utf8();
  }

  /** An argument in upper case, for comparison with the names of options. */
  public String option(int at) {
    return in().option(at);
  }

  /** The arguments at the positions of keys, without validation. */
  public List<Bytes> keys() {
    return command.keys().of(words);
  }

  public long integer(int at) {
    return in().integer(at);
  }

  /** Fails if a subcommand has more than one argument. */
  public void checkAtMostOneArgument() {
    if (size() > 3) {
      throw CommandException.badSubcommand(in());
    }
  }

  /** Fails unless the client's user may use this command. The router checks its keys. */
  public void checkPermissions() {
    if (command.needs() == Need.NOTHING && backend.sentinels().isOpen()) {
      return; // a user may do there all that a stranger may
    }
    client.node().check(command.name(), command.needs());
  }
}
