package dev.memdi.edge.resp;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.scan.ElementScan;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PublishPause;
import dev.memdi.edge.resp.command.server.WaitCommands;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.dispatch.TransactionRun;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.command.CommandBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides for each request of one batch how it joins, or that it must begin the next batch. */
final class BatchRoles {
  enum Role {
    PLAIN,
    /** Changes how later commands are planned, so it takes effect at once. */
    STATE,
    /** {@code EXEC}, if the steps of its transaction are all that it needs. */
    TRANSACTION,
    /** A {@code PUBLISH}. This node sends it when it makes the reply. */
    MESSAGE,
    /** A {@code PUBLISH} that a coordinator sends, since the messages of scripts may follow it. */
    RELAYED_MESSAGE,
    /** A {@code WAIT} that later commands need not wait for. */
    WAIT,
    /** Begins a batch, which continues if it has its reply at once. */
    FIRST,
    ALONE,
    BLOCKING;

    boolean beginsBatch() {
      return this == FIRST || endsBatch();
    }

    boolean endsBatch() {
      return this == ALONE || this == BLOCKING;
    }
  }

  private final Client client;
  private final RespBackend backend;
  private final RequestQueue inbox;
  private final @Nullable WriteOrder unordered;
  private boolean sendsMessages; // those of a later script, from another node, might overtake them
  private boolean relaysMessages;
  private List<Bytes> wait = List.of();

  BatchRoles(Client client, CommandBatch batch, RespBackend backend, RequestQueue inbox) {
    this.client = client;
    this.backend = backend;
    this.inbox = inbox;
    this.unordered = batch.isOrdered() ? null : new WriteOrder(client, batch.router(), backend);
  }

  /** Whether the command runs a script, also in the client's open transaction. */
  static boolean runsScript(Command command, Client client) {
    return command.name().equals("exec")
        ? client.transaction().stream()
            .flatMap(open -> open.commands().stream())
            .anyMatch(queued -> ScriptCommand.of(queued.words()).isPresent())
        : command.isIn(Category.SCRIPTING);
  }

  /**
   * The role of the first request of the inbox.
   *
   * @param allDone whether all earlier commands of the batch have their replies
   */
  Role of(Command command, WireRequest request, boolean allDone) {
    if (client.transaction().isPresent() && command.mode() != Command.Mode.NEVER_QUEUED) {
      return Role.PLAIN; // it is only queued
    } else if (CommandPipeline.mayBlock(command, request)) {
      return Role.BLOCKING;
    } else if (sendsMessages && runsScript(command, client)) {
      return Role.ALONE;
    } else if (command.mode() != Command.Mode.BATCHED) {
      return ofUnbatched(command, request, allDone);
    } else if (command.has(Command.Flag.PUBSUB) && PublishPause.publishes(command.name())) {
      return ofMessage(request, allDone);
    }
    // a report that waited for an earlier reply would not count toward the size of the batch
    boolean joins =
        (allDone || !command.isReport())
            && !ElementScan.mayBeLong(command.name(), request.words())
            && (unordered == null || unordered.admits(command, request.words()));
    return joins ? Role.PLAIN : Role.ALONE;
  }

  private Role ofUnbatched(Command command, WireRequest request, boolean allDone) {
    return switch (command.name()) {
      case "multi", "discard" -> unordered == null || allDone ? Role.STATE : Role.ALONE;
      case "select" -> // monitors and samples see all commands of a batch in one database
          unordered == null
                  && backend.monitors().isEmpty()
                  && !backend.statistics().node().sampling().isOn()
              ? Role.STATE
              : Role.ALONE;
      case "watch" -> Role.FIRST;
      case "exec" -> ofExec();
      case "wait", "waitaof" -> ofWait(new Call(command, request.words(), client, backend));
      default -> Role.ALONE;
    };
  }

  private Role ofExec() {
    if (unordered != null || !TransactionRun.joinsBatch(client, backend)) {
      return Role.ALONE;
    }
    sendsMessages |= PublishPause.publishes("exec", client);
    return Role.TRANSACTION;
  }

  private Role ofWait(Call call) {
    if (wait.isEmpty() && unordered == null && WaitCommands.asksForMajority(call)) {
      wait = call.words();
    }
    return wait.equals(call.words()) ? Role.WAIT : Role.ALONE;
  }

  private Role ofMessage(WireRequest request, boolean allDone) {
    if (!sendsMessages && !relaysMessages) {
      relaysMessages = !allDone && mayRelay();
    }
    sendsMessages |= !relaysMessages;
    boolean fitsStep = request.weight() <= backend.live().limits().value();
    return sendsMessages ? Role.MESSAGE : fitsStep ? Role.RELAYED_MESSAGE : Role.FIRST;
  }

  /** A script must follow. The router refuses the step unless its user may use some keys. */
  private boolean mayRelay() {
    return unordered == null
        && client.router().hasLeaders()
        && Feature.RELAYED_MESSAGES.isIn(client.router().level())
        && client.node().meets(Need.WRITE)
        && inbox.anyMatch(BatchSize.MAX, next -> ScriptCommand.of(next.words()).isPresent());
  }
}
