package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.CommandBatch;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.DivisibleRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes an {@code EXEC} with large reads wait for {@link ClientMemory}. Every replica builds its
 * reply, which can't be refused then. So the reads are first tried on the nearest replica, to learn
 * their size.
 */
final class ExecReservation {
  private static final int LARGE = 64 << 10;

  /** A trial that fails counts as small: the transaction itself then reports what is wrong. */
  private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(1);

  private ExecReservation() {}

  /** Returns {@code exec}, which has not begun, with the wait before it. */
  static Plan before(Plan exec, Transaction transaction, Call call) {
    if (!(exec instanceof Plan.Awaited write) || !call.backend().usesCoordinators(call.client())) {
      return exec;
    }
    if (transaction.commands().stream().anyMatch(Transaction.Queued::readsAllKeys)) {
      return exec; // such a read reserves room itself, and would wait for this reservation
    }
    Map<Integer, List<Operation.Read>> reads = readsByShard(transaction, call);
    return reads.isEmpty()
        ? exec
        : new Plan.Awaited(() ->
            size(reads, call)
                .<Supplier<Plan>>thenApply(size ->
                    () ->
                        size <= LARGE
                            ? write
                            : withRoom(
                                size, transaction.weight(), write, call.backend().memory())));
  }

  private static Plan withRoom(long size, long held, Plan.Awaited write, ClientMemory memory) {
    return Plan.<ClientMemory.Reservation>after(
        whenGranted -> memory.reserve(size, held, whenGranted),
        room ->
            new Plan.Awaited(() ->
                CompletableFuture.completedFuture(write.work())
                    .thenCompose(Supplier::get)
                    .whenComplete((_, _) -> room.release())));
  }

  private static Map<Integer, List<Operation.Read>> readsByShard(
      Transaction transaction, Call exec) {
    Map<Integer, List<Operation.Read>> reads = new TreeMap<>();
    for (Transaction.Queued queued : transaction.commands()) {
      for (Step step : queued.writes() ? List.<Step>of() : steps(queued, exec)) {
        Operation.Read read = step instanceof Step.Peek ? null : CommandBatch.readOf(step);
        if (read != null && !read.keys().isEmpty()) {
          reads
              .computeIfAbsent(exec.shardOf(read.keys().getFirst()), _ -> new ArrayList<>())
              .add(read);
        }
      }
    }
    return reads;
  }

  private static List<Step> steps(Transaction.Queued queued, Call exec) {
    Command command = exec.backend().commands().named(queued.name()).orElseThrow();
    Call call = new Call(command, queued.words(), exec.client(), exec.backend());
    try {
      return command.has(Command.Flag.READONLY)
              && command.action().plan(call) instanceof Plan.Keyed keyed
          ? keyed.steps()
          : List.of();
    } catch (CommandException e) {
      return List.of(); // its reply is this error
    }
  }

  private static CompletableFuture<Long> size(Map<Integer, List<Operation.Read>> reads, Call call) {
    CompletableFuture<Long> sum = CompletableFuture.completedFuture(0L);
    for (var ofShard : reads.entrySet()) {
      CompletableFuture<Long> part = new CompletableFuture<>();
      DivisibleRead measure =
          outcome ->
              part.complete(
                  outcome instanceof Outcome.Refused(Refusal.TooLarge large)
                      ? large.size()
                      : SizeEstimate.of(outcome));
      Operation all = new Operation.ReadEach(ofShard.getValue());
      Request trial = new Request(all, call.client().ack(), Consistency.LOCAL, TRIAL_TIMEOUT);
      call.client().router().submit(ofShard.getKey(), trial, measure);
      sum = sum.thenCombine(part, Long::sum);
    }
    return sum;
  }
}
