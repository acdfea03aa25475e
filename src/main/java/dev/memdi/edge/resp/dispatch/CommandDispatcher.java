package dev.memdi.edge.resp.dispatch;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats.ClientFlag;
import dev.memdi.edge.resp.client.Tracker;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a request's command, arity and permissions, and returns its {@link Plan} or an error. */
public final class CommandDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(CommandDispatcher.class);

  /**
   * The commands that a subscribed client may send in version 2 of the protocol, which can't
   * distinguish messages from replies.
   */
  private static final Set<String> WHILE_SUBSCRIBED =
      Set.of(
          "subscribe",
          "psubscribe",
          "ssubscribe",
          "unsubscribe",
          "punsubscribe",
          "sunsubscribe",
          "ping",
          "quit",
          "reset");

  /** Redis allows these while it loads. In an outage, they would lose a message or claim slots. */
  private static final Set<String> NOT_IN_OUTAGES =
      Set.of("publish", "spublish", "cluster|slots", "cluster|shards");

  private CommandDispatcher() {}

  public static Plan plan(
      Optional<Command> found, WireRequest request, Client client, RespBackend backend) {
    return tracked(checkedPlan(found, request, client, backend), found, client);
  }

  /** Whether a valid call of this command would be executed as it is, whatever its keys are. */
  public static boolean runsUnchanged(Command command, Client client, RespBackend backend) {
    return client.node().allows(command.name(), command.needs())
        && !backend.shared().minReplicas().refusesWrites(client.router())
        && !backend.outages().affect(client)
        && !backend.sentinels().isOwnPort()
        && !backend.isReplicaPort()
        && client.tracker() == null
        && !client.stats().is(ClientFlag.NO_TOUCH)
        && client.transaction().isEmpty()
        && !client.stateChanges().haveFailed()
        && !client.isSubscribed()
        && !backend.redirection().isOn();
  }

  /** The plan for a client with {@code CLIENT TRACKING}; for others it stays as it is. */
  static Plan tracked(Plan plan, Optional<Command> found, Client client) {
    Tracker tracker = client.tracker();
    return tracker == null
        ? plan
        : tracker.track(
            plan,
            found.map(Command::name).orElse(""),
            found.filter(command -> command.has(Command.Flag.READONLY)).isPresent(),
            found.filter(command -> command.has(Command.Flag.BLOCKING)).isPresent());
  }

  private static Plan checkedPlan(
      Optional<Command> found, WireRequest request, Client client, RespBackend backend) {
    try {
      if (found.isEmpty()) {
        throw backend.commands().unknown(request, !backend.users().isEmpty());
      }
      Command command = found.get();
      boolean queued = isQueued(command, client);
      if (queued) {
        client.stateChanges().queued(command.name(), request.words());
      }
      if (!command.takes(request.words().size())) {
        throw CommandException.arity(command.name());
      }
      Call call = new Call(command, request.words(), client, backend);
      call.checkPermissions();
      try {
        checkState(call);
        Retention.charge(call, request);
        return queued
            ? queue(call)
            : AuditedCommand.follow(call, followed(call, command.action().plan(call)));
      } catch (RuntimeException e) {
        AuditedCommand.refused(call);
        throw e;
      }
    } catch (CommandException e) {
      return refuse(found, request, client, e, e.line());
    } catch (RuntimeException e) {
      LOG.error("the command {} failed with an internal error", request.name(), e);
      return refuse(found, request, client, e, Errors.INTERNAL);
    }
  }

  /** Throws if the state of the connection or the node rules the command out. */
  private static void checkState(Call call) {
    Command command = call.command();
    Client client = call.client();
    RespBackend backend = call.backend();
    client.stateChanges().check(command.name());
    if (client.isSubscribed()
        && client.version() == 2
        && !WHILE_SUBSCRIBED.contains(command.name())) {
      throw new CommandException(
          ("ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                  + " are allowed in this context")
              .formatted(command.name()));
    }
    if (backend.outages().affect(client)
        && !backend.sentinels().isOwnPort()
        && (!command.has(Command.Flag.LOADING) || NOT_IN_OUTAGES.contains(command.name()))) {
      throw Outages.loading();
    }
    // SUNSUBSCRIBE is never redirected, since the subscription is on this node
    if (backend.redirection().isOn() && !command.name().equals("sunsubscribe")) {
      backend.redirection().check(call.keys(), client, command.has(Command.Flag.READONLY));
    }
    if (backend.isReplicaPort() && call.writesOutsideScripts()) {
      throw CommandException.readOnly();
    }
    if (call.lacksReplicas()) {
      throw CommandException.noReplicas();
    }
  }

  private static boolean isQueued(Command command, Client client) {
    return client.transaction().isPresent() && command.mode() != Command.Mode.NEVER_QUEUED;
  }

  /** A command that changes how later commands run is never batched with them. */
  static Plan followed(Call call, Plan plan) {
    return call.command().mode() == Command.Mode.BATCHED
        ? plan
        : call.client().stateChanges().follow(call.command().name(), call.words(), plan);
  }

  private static Plan refuse(
      Optional<Command> found,
      WireRequest request,
      Client client,
      RuntimeException e,
      String line) {
    if (request.error() != null && client.isJavaClient()) {
      // The error names no request, and the client may take it for the reply to a later PING.
      client.closeSoon();
    }
    Transaction open = client.transaction().orElse(null);
    if (open != null) {
      open.abort();
      client.stateChanges().aborted(e);
    }
    String name = found.filter(command -> !isQueued(command, client)).map(Command::name).orElse("");
    client.stateChanges().failed(name, request.words(), e);
    if (open != null && name.equals("exec")) { // else all later commands would be queued
      client.endTransaction();
      return Plan.now(Reply.error(Errors.ABORTED + line.replaceFirst("^ERR ", "")));
    }
    return Plan.now(Reply.error(line));
  }

  /**
   * Plans a command and throws {@link CommandException} if its user may not do one of its steps.
   */
  public static Plan planIfAllowed(Call call) {
    Plan plan = call.command().action().plan(call);
    if (plan instanceof Plan.Keyed keyed) {
      CommandException.throwIf(call.router().checks().refuse(keyed.steps()));
    }
    return plan;
  }

  /**
   * Throws if the user may not do the command. As in Redis, other errors are left to {@code EXEC}.
   */
  private static void refuseDenied(Call call) {
    if (call.node().user().grants().isUnlimited()
        || call.command().isIn(Category.CONNECTION)) { // no keys, and CLIENT CACHING would act now
      return;
    }
    try {
      var _ = planIfAllowed(call);
    } catch (CommandException e) {
      if (e.isDenial()) {
        throw e;
      }
    }
  }

  /** Without users, {@code AUTH} has no effect, so a transaction may have it. */
  private static boolean isQueuedAuth(Call call) {
    return call.command().name().equals("auth") && call.backend().users().isEmpty();
  }

  private static Plan queue(Call call) {
    if (call.command().mode() == Command.Mode.NO_MULTI
        && !isQueuedAuth(call)
        && !call.isAtomicFlush()) {
      throw new CommandException("ERR Command not allowed inside a transaction");
    }
    call.requireCapacity();
    refuseDenied(call);
    Command command = call.command();
    var queued =
        new Transaction.Queued(
            command.name(),
            call.words(),
            command.writes(),
            command.readsAllKeys() && !call.joinsTransaction(),
            command.readsIndex());
    long limit = call.backend().live().limits().message();
    call.client().transaction().orElseThrow().queue(queued, limit);
    return Plan.now(Reply.QUEUED);
  }
}
