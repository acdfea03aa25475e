package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.plain;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.api.Ack;
import dev.memdi.api.Durability;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.cluster.FollowerCount;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * {@code WAIT} and {@code WAITAOF}: the number of replicas with the writes of a connection, as the
 * nodes report it.
 */
public final class WaitCommands {
  private static final long POLL_MILLIS = 20;

  private WaitCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        plain("wait", 3, WaitCommands::replicas).also(Category.BLOCKING).alone(),
        plain("waitaof", 4, WaitCommands::disks).also(Category.BLOCKING).alone());
  }

  /**
   * Whether the call asks for no more replicas than a write waits for anyway. Later commands then
   * need not wait for its count: each write is committed before the next one, or with it.
   */
  public static boolean asksForMajority(Call call) {
    long followers =
        call.client().ack() == Ack.LEADER
            ? 0
            : call.backend().topology().followersInMajority(call.router().keyspace());
    try {
      return call.size() > 2 && call.integer(call.size() - 2) <= followers;
    } catch (CommandException refusedLater) {
      return false;
    }
  }

  private static Plan replicas(Call call) {
    long wanted = call.integer(1);
    return waiting(call, 2, /* onDisk= */ false, held -> held >= wanted, Reply::integer);
  }

  private static Plan disks(Call call) {
    boolean onDisk = call.router().keyspace().durability() == Durability.SYNC;
    long local = call.integer(1);
    refuseIf(local < 0 || local > 1, "value is out of range, must be between 0 and 1");
    long wanted = call.integer(2);
    refuseIf(
        local > 0 && !onDisk,
        "WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
    boolean here = onDisk && call.client().ack() != Ack.LEADER;
    return waiting(
        call,
        3,
        onDisk,
        held -> !onDisk || held >= wanted,
        held -> Reply.array(Reply.integer(here ? 1 : 0), Reply.integer(onDisk ? held : 0)));
  }

  private static Plan waiting(
      Call call, int timeoutAt, boolean onDisk, LongPredicate enough, LongFunction<Reply> answer) {
    long timeout = call.in().atLeast(timeoutAt, 0, "ERR timeout is negative");
    CommandException.throwIf(call.router().keyspace().refuseLeadersWork("this command"));
    long begin = call.backend().clock().nanos();
    long wished = timeout == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeout);
    long patience = call.client().transaction().isPresent() ? 0 : wished; // as in Redis
    return new Plan.Later(whenDone -> {
      call.client().stats().set(ClientStats.ClientFlag.WAITS, true);
      poll(
          call,
          new FollowerCount(call.router().keyspace(), call.client().ack(), onDisk),
          held -> enough.test(held) || call.backend().clock().nanos() - begin >= patience,
          answer,
          reply -> {
            call.client().stats().set(ClientStats.ClientFlag.WAITS, false);
            whenDone.accept(reply);
          });
    });
  }

  private static void poll(
      Call call,
      FollowerCount count,
      LongPredicate last,
      LongFunction<Reply> answer,
      Consumer<Reply> whenDone) {

    CompletionStage<Long> counted = call.backend().topology().update(count);
    var _ =
        counted.thenAccept(held -> {
          if (last.test(held) || isGone(call)) {
            whenDone.accept(answer.apply(held));
          } else {
            CompletableFuture.delayedExecutor(
                    POLL_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                .execute(
                    () -> poll(call, count.in(call.router().keyspace()), last, answer, whenDone));
          }
        });
  }

  /**
   * Whether the client has closed its output or the whole connection; otherwise {@code WAIT}
   * without a timeout could run forever.
   */
  private static boolean isGone(Call call) {
    return !call.backend().clients().isOpen(call.client())
        || call.client().stats().connection().isInputClosed();
  }
}
