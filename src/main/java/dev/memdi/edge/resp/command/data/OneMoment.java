package dev.memdi.edge.resp.command.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.ExecRouting;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes {@code KEYS} and {@code DBSIZE} see several shards at one moment. It reads them without
 * locks, between two readings of their revisions. If any has changed, a coordinator runs the
 * command as in {@code MULTI}, which locks all shards.
 */
final class OneMoment implements Runnable {
  /**
   * Listing more keys would hold up the writers for too long. One shard lists them in pages too.
   */
  private static final long MAX_LOCKED_KEYS = 10_000;

  private final Call call;
  private final ConnectionPages pages;
  private final Runnable work;
  private final Operation command;
  private final int generation;

  /** {@code work} reads {@code pages}, and ends with their reply. */
  OneMoment(Call call, ConnectionPages pages, Runnable work) {
    this.call = call;
    this.pages = pages;
    this.work = work;
    this.command =
        CommandSteps.operation(
            new Step.Script(call.words(), List.of(), call.database(), call.epochMillis(), 0));
    this.generation = call.router().keyspace().first();
  }

  static boolean isNeededFor(Call call) {
    String name = call.command().name();
    return (name.equals("dbsize") || (name.equals("keys") && !HashSlot.isShared(prefix(call))))
        && call.router().shards() > 1
        && call.hasLeaders()
        && call.readsAtLeaders()
        && !call.backend().redirection().dividesKeysFor(call.client());
  }

  private static Bytes prefix(Call call) {
    return call.size() == 1 ? Bytes.EMPTY : Glob.of(call.argument(1)).prefix();
  }

  @Override
  public void run() {
    revisions(before -> pages.collect(work, reply -> verify(before, reply)));
  }

  private void verify(Result before, ReplyValue reply) {
    if (reply instanceof ReplyValue.Failure) {
      pages.send(reply);
      return;
    }
    revisions(after -> {
      if (after.equals(before) && call.router().keyspace().first() == generation) {
        pages.send(reply);
      } else if (call.size() == 1 && !call.router().checks().readsByPattern()) {
        lock(); // the count reads no names
      } else {
        lockIfFew(reply);
      }
    });
  }

  private void lockIfFew(ReplyValue inPages) {
    var count = new Operation.Count(Database.key(call.database(), prefix(call)).bytes());
    Consumer<Outcome> next =
        orFail(counted -> {
          if (((Result.Counted) counted).keys() > Math.max(MAX_LOCKED_KEYS, pages.largestPage())) {
            pages.send(inPages);
          } else {
            lock();
          }
        });
    call.router().readCandidates(pages.submission(count, next));
  }

  /** Gives up the first list, since the coordinator's reply may need its memory. */
  private void lock() {
    pages.releaseSpace();
    call.router().submit(pages.submission(command, this::end));
  }

  /** The keys may also exceed a coordinator's limits. */
  private void end(Outcome locked) {
    switch (ExecRouting.ofRead(DataCommands.outcome(locked))) {
      case Outcome.Done(Result.Replied(ReplyValue reply), _)
          when !(reply instanceof ReplyValue.Failure) ->
          pages.send(reply);
      case Outcome.Refused(Refusal why) when !(why instanceof Refusal.TooLarge) -> fail(why);
      default -> pages.collect(work, pages::send);
    }
  }

  private void revisions(Consumer<Result> next) {
    call.router().revisions(pages.submission(command, orFail(next)));
  }

  private Consumer<Outcome> orFail(Consumer<Result> next) {
    return outcome -> {
      switch (outcome) {
        case Outcome.Done done -> next.accept(done.result());
        case Outcome.Refused(Refusal why) -> fail(why);
        case Outcome.Unknown(String why) -> fail(new Refusal.Unavailable(why));
      }
    };
  }

  private void fail(Refusal why) {
    pages.send(new ReplyValue.Failure(CommandException.line(why)));
  }
}
