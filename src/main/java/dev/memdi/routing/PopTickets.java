package dev.memdi.routing;

import dev.memdi.api.Clock;
import dev.memdi.api.Outcome;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The pop tickets that a {@link ShardSession} must confirm to its shard. The session renews each
 * ticket until then, so the shard returns only the elements of unresponsive nodes.
 *
 * <p>A job runs twice if its node dies before the receipt is committed, so a receipt is sent at
 * once. Only while pops are frequent do they wait for each other, to share its log entry.
 */
final class PopTickets {
  /** The interval at which the tickets' deadlines are checked. */
  private static final Duration SWEEP = Duration.ofMillis(50);

  private static final long RENEW_NANOS = 2_000_000_000L;

  /** A reply that has left the edge counts as received after this time. */
  private static final long RECEIVED_NANOS = 1_000_000_000L;

  private static final int MAX_IN_RECEIPT = 8192;

  /** Pops are frequent above this pace, as measured by a leaky bucket. */
  private static final long PACE_NANOS = 33_000_000L;

  /** The size of that bucket. It holds the pops of 32 workers that finish their jobs together. */
  private static final long BURST_NANOS = 32 * PACE_NANOS;

  /** A receipt of frequent pops waits for this many, but no longer than {@link #SHARE_NANOS}. */
  private static final int SHARED_BY = 16;

  private static final long SHARE_NANOS = 450_000_000L;

  private static final class Ticket {
    long dueAt; // when to confirm it if its reply was sent, and otherwise when to renew it
    boolean sent;
    boolean confirmed;
  }

  private final PopReturns.Host host;
  private final Clock clock;

  /** A ticket stays here until the shard has acknowledged its confirmation. */
  private final Map<Long, Ticket> open = new LinkedHashMap<>();

  private final List<Long> confirmed = new ArrayList<>(); // for the next receipt
  private final List<Long> renewed = new ArrayList<>();
  private boolean sweeping;
  private boolean writing;
  private boolean stopping;
  private long drainedAt; // when the bucket is empty
  private long receiptAt; // when the confirmed tickets must be sent

  PopTickets(PopReturns.Host host, Clock clock) {
    this.host = host;
    this.clock = clock;
    this.drainedAt = clock.nanos();
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Starts to track a pop's ticket. Returns false if the ticket is already tracked. */
  boolean add(Popped popped) {
    Ticket ticket = new Ticket();
    ticket.dueAt = clock.nanos() + RENEW_NANOS;
    sweepSoon();
    return open.putIfAbsent(popped.ticket(), ticket) == null;
  }

  /** Records that the edge has sent a pop's reply. Ignores the tickets of other shards. */
  void sent(long number) {
    Ticket ticket = open.get(number);
    if (ticket != null) {
      ticket.sent = true;
      ticket.dueAt = clock.nanos() + RECEIVED_NANOS;
    }
  }

  /** Confirms the tickets of pops that clients have received, or that were returned. */
  void received(List<Popped> pops, boolean mayWait) {
    long now = clock.nanos();
    for (Popped popped : pops) {
      Ticket ticket = open.get(popped.ticket());
      if (ticket != null) {
        confirm(popped.ticket(), ticket, mayWait, now);
      }
    }
    sendIfDue();
  }

  /** Confirms all sent replies, since the node stops. From now on, no receipt waits. */
  void confirmSent() {
    stopping = true;
    long now = clock.nanos();
    open.forEach((number, ticket) -> {
      if (ticket.sent) {
        confirm(number, ticket, false, now);
      }
    });
    sendReceipt();
  }

  private void confirm(long number, Ticket ticket, boolean mayWait, long now) {
    if (!ticket.confirmed) {
      ticket.confirmed = true;
      // The cap lets a busy queue that calms down be confirmed at once again soon.
      long level = Math.clamp(drainedAt - now, 0, BURST_NANOS + SHARE_NANOS) + PACE_NANOS;
      drainedAt = now + level;
      if (stopping || (level <= BURST_NANOS && !mayWait)) {
        receiptAt = now;
      } else if (confirmed.isEmpty()) {
        receiptAt = now + SHARE_NANOS;
      }
      confirmed.add(number);
    }
  }

  private void sweepSoon() {
    if (!sweeping) {
      sweeping = true;
      host.schedule(this, SWEEP, this::sweep);
    }
  }

  private void sweep() {
    sweeping = false;
    long now = clock.nanos();
    open.forEach((number, ticket) -> {
      if (now - ticket.dueAt < 0) {
        return;
      }
      if (ticket.sent) {
        confirm(number, ticket, false, now);
      } else if (!writing && renewed.size() < open.size()) { // bounded during an outage
        ticket.dueAt = now + RENEW_NANOS;
        renewed.add(number);
      }
    });
    sendIfDue();
    if (!open.isEmpty()) {
      sweepSoon();
    }
  }

  private void sendIfDue() {
    if (confirmed.size() >= SHARED_BY || !renewed.isEmpty() || clock.nanos() - receiptAt >= 0) {
      sendReceipt();
    }
  }

  private void sendReceipt() {
    if (!writing && !(confirmed.isEmpty() && renewed.isEmpty())) {
      writing = true;
      PopReceipt receipt = new PopReceipt(takeSome(confirmed), takeSome(renewed));
      host.write(receipt.operation(), outcome -> answered(receipt, outcome));
    }
  }

  private static List<Long> takeSome(List<Long> tickets) {
    List<Long> first = tickets.subList(0, Math.min(tickets.size(), MAX_IN_RECEIPT));
    List<Long> taken = List.copyOf(first);
    first.clear();
    return taken;
  }

  private void answered(PopReceipt receipt, Outcome outcome) {
    writing = false;
    if (outcome instanceof Outcome.Refused) {
      confirmed.addAll(receipt.confirmed());
      renewed.addAll(receipt.renewed());
    } else { // an unknown outcome means that the shard takes nothing more from this node
      receipt.confirmed().forEach(open::remove);
      sendIfDue();
    }
  }
}
