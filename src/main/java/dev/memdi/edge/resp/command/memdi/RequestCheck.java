package dev.memdi.edge.resp.command.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.config.Limits;
import dev.memdi.config.RequestDefaults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Bounds the kind of an operation, its number of keys, its page size and its timeout for Java
 * clients. The router checks the sizes of keys and values.
 */
record RequestCheck(Limits limits) {
  /**
   * Makes each command anew from its arguments, since the client may not choose its keys, its time,
   * its seed or its feature level. Throws {@link CommandException}.
   */
  static Operation rebuilt(Operation operation, long epochMillis, int level) {
    return switch (operation) {
      case Operation.Call(CommandCall call) -> {
        Step.Call step =
            DataCommands.step(call.words(), call.database(), epochMillis, seed(), level);
        if (step.writes()) {
          throw new CommandException("ERR this command writes, but was sent as a read");
        }
        yield new Operation.Call(step.call());
      }
      case Operation.ReadEach(List<Operation.Read> reads) ->
          new Operation.ReadEach(
              reads.stream()
                  .map(read -> (Operation.Read) rebuilt(read, epochMillis, level))
                  .toList());
      case Operation.Steps(var checks, List<Step> steps)
          when steps.size() == 1 && steps.getFirst() instanceof Step.Call(CommandCall call, _) -> {
        Step step = CommandSteps.step(call.words(), call.database(), epochMillis, seed(), level);
        // a client has no table of commands, so it may send a read as a write
        yield checks.isEmpty()
            ? CommandSteps.operation(step)
            : new Operation.Steps(checks, List.of(step));
      }
      case Operation.Exec exec ->
          rebuilt(exec.steps(), epochMillis, level); // checked like any steps
      default -> operation;
    };
  }

  private static long seed() {
    return ThreadLocalRandom.current().nextLong();
  }

  /** Checks a {@link #rebuilt} operation, in which an {@code Exec} is this node's own. */
  Optional<Refusal> refuse(Operation operation) {
    if (operation instanceof Operation.Steps steps && !isEdit(steps)) {
      return Optional.of(
          RefusalKind.OTHER.with("steps are not served over the network: use a batch"));
    }
    int parts =
        switch (operation) {
          case Operation.Batch batch -> Math.max(batch.checks().size(), batch.changes().size());
          case Operation.Call _, Operation.Steps _, Operation.Exec _ -> 0; // a command, as in Redis
          default -> operation.keys().size();
        };
    return parts > limits.batchOperations()
        ? Optional.of(
            RefusalKind.OTHER.with(
                "the request has %d keys, and may have %d (memdi.limits.batch-operations)"
                    .formatted(parts, limits.batchOperations())))
        : Optional.empty();
  }

  /** Whether that is one command, a change of one collection with its TTL, or of a TTL. */
  private static boolean isEdit(Operation.Steps steps) {
    List<Step> all = steps.steps();
    return steps.checks().isEmpty()
        && all.stream().noneMatch(step -> step instanceof Step.Alter(_, _, ElementEdit.Restore _))
        && all.stream().noneMatch(step -> step instanceof Step.Alter(_, _, ElementEdit.Patch _))
        && switch (all.size()) {
          case 1 ->
              all.getFirst() instanceof Step.Alter
                  || all.getFirst() instanceof Step.Retime
                  || all.getFirst() instanceof Step.Call;
          case 2 ->
              all.getFirst() instanceof Step.Alter
                  && all.getLast() instanceof Step.Alter(Key key, _, ElementEdit.Retime _)
                  && all.getFirst().keys().equals(List.of(key));
          default -> false;
        };
  }

  /** Limits the page size and the timeout of a request. */
  Request fitted(Request request) {
    Operation operation =
        switch (request.operation()) {
          case Operation.Scan(Bytes prefix, Optional<Key> after, int limit) ->
              new Operation.Scan(prefix, after, Math.min(limit, limits.scan()));
          case Operation.Elements(
                  Key key,
                  CollectionType type,
                  ElementQuery.Page(Optional<Bytes> after, int limit)) ->
              new Operation.Elements(
                  key, type, new ElementQuery.Page(after, Math.min(limit, limits.scan())));
          default -> request.operation();
        };
    Duration timeout =
        request.timeout().compareTo(RequestDefaults.MAX_TIMEOUT) > 0
            ? RequestDefaults.MAX_TIMEOUT
            : request.timeout();
    return request.of(operation).within(timeout);
  }
}
