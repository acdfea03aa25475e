package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Protects the commands that follow a failed change of a connection's state. Redis never refuses
 * {@code WATCH} or {@code SELECT} for a transient cause, so a correct program may send its next
 * commands without reading the reply. The reasons are in {@code docs/decisions/0055}.
 */
public final class StateChanges {
  /** What a command changes, which decides what its failure means. */
  private enum Change {
    NONE(""),
    WATCH(""),
    EXEC(""),
    USER("AUTH"),
    KEYSPACE("CLIENT KEYSPACE"),
    DATABASE("SELECT"),
    TRANSACTION("MULTI"),
    /** A setting that some keyspaces never have, so programs expect its permanent refusal. */
    OPTION(""),
    /** Changes which replies and messages arrive. The client may send no further command. */
    OTHER("");

    /** The command that the client must retry. */
    private final String command;

    Change(String command) {
      this.command = command;
    }
  }

  private enum Cause {
    AS_IN_REDIS,
    PERMANENT,
    TRANSIENT
  }

  /** These use no data, and a client needs them to retry a failed change. */
  private static final Set<String> ALWAYS_ALLOWED =
      Set.of(
          ("auth hello select multi exec discard unwatch reset quit"
                  + " client|keyspace client|ack client|read client|tracking")
              .split(" ", -1));

  private final Client client;
  private final Set<Change> failed = EnumSet.noneOf(Change.class);
  private final Set<Change> queued = EnumSet.noneOf(Change.class); // in the open transaction
  private final Set<Cause> aborts = EnumSet.noneOf(Cause.class); // of the open transaction

  StateChanges(Client client) {
    this.client = client;
  }

  private static Change changeOf(String command, List<Bytes> arguments) {
    return switch (command) {
      case "watch" -> arguments.size() > 1 ? Change.WATCH : Change.NONE;
      case "exec" -> Change.EXEC;
      case "auth" -> Change.USER;
      case "hello" -> hasCredentials(arguments) ? Change.USER : Change.OPTION;
      case "client|keyspace" -> arguments.size() > 2 ? Change.KEYSPACE : Change.NONE;
      case "select" -> Change.DATABASE;
      case "multi" -> Change.TRANSACTION;
      case "client|ack", "client|read", "client|tracking" -> Change.OPTION;
      case "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe" ->
          Change.OTHER;
      case "discard", "reset", "monitor", "readwrite", "client|reply" -> Change.OTHER;
      default -> Change.NONE;
    };
  }

  private static boolean hasCredentials(List<Bytes> hello) {
    return hello.reversed().stream().skip(2).anyMatch(word -> Arguments.is(word, "auth"));
  }

  /** Whether commands are refused until the client retries a failed change. */
  public boolean haveFailed() {
    return !failed.isEmpty();
  }

  /** Throws {@link CommandException} if the command would run in a state that is not meant. */
  public void check(String command) {
    if (failed.isEmpty()) {
      return;
    }
    if (command.equals("exec") || command.equals("discard")) {
      failed.remove(Change.TRANSACTION);
    } else if (!ALWAYS_ALLOWED.contains(command)) {
      throw CommandException.own(
          "not executed, because %s has failed on this connection: retry it, or send RESET"
              .formatted(failed.iterator().next().command));
    }
  }

  /** Notes a command that was sent for {@code EXEC} to run. It fails if {@code EXEC} does. */
  public void queued(String command, List<Bytes> arguments) {
    Change change = changeOf(command, arguments);
    if (keepsDatabase(change, arguments)) {
      queued.remove(change);
    } else {
      queued.add(change);
    }
  }

  private boolean keepsDatabase(Change change, List<Bytes> arguments) {
    return change == Change.DATABASE
        && Arguments.is(arguments.getLast(), Integer.toString(client.database()));
  }

  /** Notes that a command has failed that was not to be queued. */
  public void failed(String command, List<Bytes> arguments, RuntimeException failure) {
    Change change = changeOf(command, arguments);
    if (change == Change.EXEC) {
      failed.remove(Change.TRANSACTION); // for the client, even a refused EXEC ends it
      Set<Cause> causes = aborts.isEmpty() ? Set.of(Cause.TRANSIENT) : aborts;
      causes.forEach(ofAbort -> queued.forEach(lost -> contain(lost, ofAbort)));
      forgetTransaction();
    } else if (!keepsDatabase(change, arguments)) {
      contain(change, causeOf(failure));
    }
  }

  /** Notes the failure that aborts the open transaction. */
  public void aborted(RuntimeException failure) {
    aborts.add(causeOf(failure));
  }

  private void contain(Change change, Cause cause) {
    switch (change) {
      case NONE, EXEC -> {}
      case WATCH -> client.watched().fail();
      case KEYSPACE -> failed.add(change); // a node may not know a new keyspace yet
      case USER, DATABASE, TRANSACTION -> {
        if (cause != Cause.AS_IN_REDIS) {
          failed.add(change);
        }
      }
      case OPTION, OTHER -> {
        if (cause == Cause.TRANSIENT || (cause == Cause.PERMANENT && change == Change.OTHER)) {
          client.closeSoon();
        }
      }
    }
  }

  private Cause causeOf(RuntimeException failure) {
    if (!(failure instanceof CommandException error)
        || error.refusal() instanceof Refusal.Busy
        || error.refusal() instanceof Refusal.Unavailable
        || error.hasCode("BUSY")
        || (error.hasCode("NOAUTH") && failed.contains(Change.USER))) {
      return Cause.TRANSIENT;
    }
    return OwnRefusals.contains(error.refusal()) ? Cause.PERMANENT : Cause.AS_IN_REDIS;
  }

  /** Returns the same plan, which also notes how the command ends. */
  public Plan follow(String command, List<Bytes> arguments, Plan plan) {
    Change change = changeOf(command, arguments);
    return change == Change.NONE
        ? plan
        : switch (plan) {
          case Plan.Now(var reply) ->
              new Plan.Now(() -> replied(command, change, attempt(command, arguments, reply)));
          case Plan.Awaited awaited -> {
            Function<Supplier<Plan>, Supplier<Plan>> followRest =
                rest -> () -> follow(command, arguments, attempt(command, arguments, rest));
            yield new Plan.Awaited(() -> awaited.start().thenApply(followRest));
          }
          case Plan.Atomic _ -> { // it changes no state, so its outcome does not matter
            forgetTransaction();
            yield plan;
          }
          case Plan.Later _, Plan.Keyed _ -> plan; // only a valid CLIENT TRACKING ON
        };
  }

  private <T> T attempt(String command, List<Bytes> arguments, Supplier<T> step) {
    try {
      return step.get();
    } catch (RuntimeException e) {
      failed(command, arguments, e);
      throw e;
    }
  }

  private Reply replied(String command, Change change, Reply reply) {
    if (!(reply instanceof Reply.Failure)) {
      failed.remove(change);
      if (change == Change.EXEC || command.equals("discard")) {
        forgetTransaction();
      }
    }
    return reply;
  }

  private void forgetTransaction() {
    queued.clear();
    aborts.clear();
  }

  void reset() {
    failed.clear();
    forgetTransaction();
  }
}
