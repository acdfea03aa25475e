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
 * its output is stalled. Runs on the channel's thread.
 */
final class PopReplies {
  /** The reply to a command that may be a pop. */
  interface MayPop extends Supplier<Reply> {
    /** Null if the command has taken nothing, or has no outcome. */
    @Nullable Popped popped();
  }

  /** Two pops may have taken equal elements, so this is no record. */
  private static final class Taken {
    final Router router;
    final Popped popped;
    long end = -1; // how many bytes the socket had taken at the first check after the reply

    Taken(Router router, Popped popped) {
      this.router = router;
      this.popped = popped;
    }
  }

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
    if (!(plan instanceof Plan.Keyed keyed) || positionOfPop(keyed) < 0) {
      return plan;
    } else if (!blocks && !context.channel().isActive() && client.wantsReplies()) {
      return Plan.now(Reply.OK); // its elements would only go back
    }
    router = client.router();
    checked = false;
    busy = System.nanoTime() - repliedAt < BUSY_NANOS;
    if (!router.hasLeaders()) {
      return plan;
    }
    List<Step> steps = new ArrayList<>(keyed.steps());
    int at = positionOfPop(keyed);
    Step.Call pop = (Step.Call) steps.get(at);
    steps.set(
        at,
        settings.redelivers(router.keyspace())
            ? Popped.withTicket(pop, ThreadLocalRandom.current().nextLong())
            : Popped.withoutTicket(pop));
    return new Plan.Keyed(steps, keyed.reply().andThen(Popped::withoutDeadline));
  }

  /** -1 for other commands. Tracking with {@code NOLOOP} puts a pop between two reads. */
  static int positionOfPop(Plan.Keyed plan) {
    int middle = plan.steps().size() / 2;
    return !plan.steps().isEmpty() && Popped.isPop(plan.steps().get(middle)) ? middle : -1;
  }

  /** Sends the replies so far if the last one has elements. Returns the number of bytes. */
  int sendIfPopped(Supplier<Reply> last, boolean isWanted, ReplyWriter out) {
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
    Taken taken = new Taken(router, popped);
    unsent.add(taken);
    int bytes = out.length();
    out.moveTo(
        context,
        context
            .newPromise()
            .addListener(write -> {
              if (write.isSuccess() || !isWanted) {
                written(taken);
              }
            }));
    return bytes;
  }

  private void written(Taken taken) {
    if (unsent.remove(taken) && taken.popped.ticket() != Popped.NO_TICKET) {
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
    unsent.addAll(taken(replies));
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
    failed.addAll(taken(replies));
    report(failed, Delivery.FAILED);
  }

  private List<Taken> taken(List<Supplier<Reply>> replies) {
    List<Taken> all = new ArrayList<>();
    for (Supplier<Reply> each : replies) {
      Popped popped = each instanceof MayPop reply ? reply.popped() : null;
      if (popped != null) {
        all.add(new Taken(router, popped));
      }
    }
    return all;
  }

  private static void report(Collection<Taken> all, Delivery delivery) {
    Map<Router, List<Popped>> byRouter = new LinkedHashMap<>();
    all.forEach(it -> byRouter.computeIfAbsent(it.router, _ -> new ArrayList<>()).add(it.popped));
    byRouter.forEach((router, pops) -> router.report(pops, delivery));
  }
}
