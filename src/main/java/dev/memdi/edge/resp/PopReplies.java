package dev.memdi.edge.resp;

import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.ConnectionActivity;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.Router;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the replies of a connection that carry popped elements, and reports their {@link
 * Delivery}. The elements go back unless the socket has taken the whole reply. Those with a ticket
 * are confirmed when the client's machine has the reply, and go back if the connection ends while
 * its output is stalled. Short replies with tickets share a buffer, and so their fate. Runs on the
 * channel's thread.
 */
final class PopReplies {
  /** The reply to a command that may be a pop. */
  interface MayPop extends Supplier<Reply> {
    /** Null if the command has taken nothing, or has no outcome. */
    @Nullable Popped popped();

    /** The estimated size of the reply. */
    long size();
  }

  /** The pops of one buffer. Two may have taken equal elements, so this is no record. */
  private static final class Taken {
    final Router router;
    final List<Popped> pops = new ArrayList<>(1);
    long end = -1; // how many bytes the socket had taken at the first check after the buffer

    Taken(Router router) {
      this.router = router;
    }
  }

  /** A larger buffer would make its first pops wait for a client that reads slowly. */
  private static final int MAX_SHARED_BYTES = 8 << 10;

  /** Each check of the socket waits a millisecond longer than the one before, up to this. */
  private static final int MAX_PAUSE_MILLIS = 50;

  /** A client that pops again within this time is busy, however slow its commits are. */
  private static final long BUSY_NANOS = 50_000_000L;

  private final Client client;
  private final LiveSettings settings;
  private final ChannelHandlerContext context;
  private final Set<Taken> unsent = new LinkedHashSet<>(0);
  private final List<Taken> sent = new ArrayList<>(); // with tickets, and not reported yet
  private Router router; // of the latest pop
  private @Nullable Taken open; // its replies are still in the batch's writer
  private boolean hasBegun; // a pop, since the last call of send
  private boolean checked; // the socket, since that pop began
  private boolean probed;
  private boolean watching;
  private long repliedAt = System.nanoTime() - BUSY_NANOS; // to the last pop with a ticket
  private boolean busy;
  private int pauseMillis; // before the next check
  private boolean stalled; // the replies in sent, at the last check

  PopReplies(Client client, LiveSettings settings, ChannelHandlerContext context) {
    this.client = client;
    this.settings = settings;
    this.context = context;
    this.router = client.router();
  }

  /** Marks a pop, with a ticket if its keyspace redelivers. Other plans stay as they are. */
  Plan begin(Plan plan, boolean blocks) {
    int at = plan instanceof Plan.Keyed keyed ? positionOfPop(keyed) : -1;
    if (at < 0) {
      return plan;
    } else if (!blocks && !context.channel().isActive() && client.wantsReplies()) {
      return Plan.now(Reply.OK); // its elements would only go back
    }
    router = client.router();
    checked = false;
    busy = hasBegun ? busy : System.nanoTime() - repliedAt < BUSY_NANOS;
    hasBegun = true;
    if (!router.hasLeaders()) {
      return plan;
    }
    Plan.Keyed keyed = (Plan.Keyed) plan;
    Step[] steps = keyed.steps().toArray(new Step[0]);
    Step.Call pop = (Step.Call) steps[at];
    steps[at] =
        settings.redelivers(router.keyspace())
            ? Popped.withTicket(pop, ThreadLocalRandom.current().nextLong())
            : Popped.withoutTicket(pop);
    return new Plan.Keyed(List.of(steps), keyed.reply().andThen(Popped::withoutDeadline));
  }

  /** -1 for other commands. Tracking with {@code NOLOOP} puts a pop between two reads. */
  static int positionOfPop(Plan.Keyed plan) {
    int middle = plan.steps().size() / 2;
    return !plan.steps().isEmpty() && Popped.isPop(plan.steps().get(middle)) ? middle : -1;
  }

  /**
   * Makes room for a reply: the pops before it are sent unless it may share their buffer. Like
   * {@link #after} and {@link #send}, it returns the number of bytes that it has sent.
   */
  int before(Supplier<Reply> next, ReplyWriter out) {
    return open == null
            || (next instanceof MayPop reply && out.length() + reply.size() <= MAX_SHARED_BYTES)
        ? 0
        : send(out);
  }

  /** Follows the reply that was written last, if it has elements. */
  int after(Supplier<Reply> last, boolean isWanted, ReplyWriter out) {
    Popped popped = last instanceof MayPop reply ? reply.popped() : null;
    if (popped == null) {
      return 0;
    }
    ConnectionActivity connection = client.stats().connection();
    if (!checked && !probed && connection.hasPeerClosed()) {
      probed = true;
      connection.output().probe();
    }
    checked = true;
    Taken taken = open != null && isWanted ? open : new Taken(router);
    taken.pops.add(popped);
    unsent.add(taken);
    if (!isWanted) {
      written(taken);
      return 0;
    }
    open = taken;
    return popped.ticket() == Popped.NO_TICKET ? send(out) : 0; // it must never repeat
  }

  /** Sends the replies so far if any has elements. Call it before the writer is emptied. */
  int send(ReplyWriter out) {
    Taken taken = open;
    open = null;
    hasBegun = false;
    if (taken == null) {
      return 0;
    }
    int bytes = out.length();
    ChannelPromise promise = context.newPromise();
    promise.addListener(write -> {
      if (write.isSuccess()) {
        written(taken);
      }
    });
    out.moveTo(context, promise);
    return bytes;
  }

  private void written(Taken taken) {
    taken.pops.removeIf(it -> it.ticket() == Popped.NO_TICKET);
    if (unsent.remove(taken) && !taken.pops.isEmpty()) {
      sent.add(taken);
      repliedAt = System.nanoTime();
      pauseMillis = 0;
      watchSocket();
    }
  }

  private void watchSocket() {
    if (!watching && !sent.isEmpty() && context.channel().isActive()) {
      watching = true;
      Runnable check =
          () -> {
            watching = false;
            checkSocket();
            pauseMillis = Math.min(pauseMillis + 1, MAX_PAUSE_MILLIS);
            watchSocket();
          };
      var _ = context.executor().schedule(check, pauseMillis, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Confirms the replies that the client's machine has. A further request is no proof of that,
   * since a client may send it before it reads.
   */
  void checkSocket() {
    if (sent.isEmpty() || !context.channel().isActive()) {
      return;
    }
    ConnectionActivity.Transfer transfer = client.stats().connection().transfer();
    for (int i = sent.size() - 1; i >= 0 && sent.get(i).end < 0; i--) {
      sent.get(i).end = transfer.written();
    }
    int arrived = 0;
    while (arrived < sent.size() && sent.get(arrived).end <= transfer.arrived()) {
      arrived++;
    }
    confirm(sent.subList(0, arrived));
    stalled = transfer.stalled();
  }

  private void confirm(List<Taken> arrived) {
    report(arrived, busy ? Delivery.RECEIVED_BY_BUSY_CLIENT : Delivery.RECEIVED);
    arrived.clear();
  }

  /** These replies of a closed connection wait for {@link #fail}, so that all go back in order. */
  void skip(List<Supplier<Reply>> replies) {
    unsent.add(taken(replies));
  }

  /** Returns the elements of replies that will never be sent. No pop may be in flight. */
  void fail(List<Supplier<Reply>> replies) {
    List<Taken> failed = new ArrayList<>();
    if (!context.channel().isActive()) {
      if (stalled) {
        failed.addAll(sent);
        sent.clear();
      }
      confirm(sent);
      failed.addAll(unsent);
      unsent.clear();
    }
    failed.add(taken(replies));
    report(failed, Delivery.FAILED);
  }

  private Taken taken(List<Supplier<Reply>> replies) {
    Taken all = new Taken(router);
    for (Supplier<Reply> each : replies) {
      Popped popped = each instanceof MayPop reply ? reply.popped() : null;
      if (popped != null) {
        all.pops.add(popped);
      }
    }
    return all;
  }

  private static void report(Collection<Taken> all, Delivery delivery) {
    Map<Router, List<Popped>> byRouter = new LinkedHashMap<>();
    all.forEach(it -> byRouter.computeIfAbsent(it.router, _ -> new ArrayList<>()).addAll(it.pops));
    byRouter.values().removeIf(List::isEmpty);
    byRouter.forEach((router, pops) -> router.report(pops, delivery));
  }
}
