package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Redis clients that record each payment in keys of all types, by one transaction. Each client
 * stays with its node, and connects anew for each payment. Half of them have their keys in one
 * shard.
 */
final class Payments implements AutoCloseable {
  private static final int PROGRESS = 3;

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_PAYMENTS = Duration.ofMillis(250);

  private final List<Payer> payers = new ArrayList<>();
  private final ScheduledExecutorService threads;
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final Duration longestExtraPause;

  Payments(List<Node> nodes) {
    this(nodes, Duration.ZERO);
  }

  /** Clients that pause longer after a slow payment, unless the test waits for their progress. */
  Payments(List<Node> nodes, Duration longestExtraPause) {
    this.longestExtraPause = longestExtraPause;
    for (Node node : nodes) {
      payers.add(new Payer(node, "{a}near-" + node, "{a}near-" + node));
      payers.add(new Payer(node, "{a}far-" + node, "{b}far-" + node));
    }
    threads = Executors.newScheduledThreadPool(payers.size());
    for (Payer payer : payers) {
      var _ =
          threads.scheduleWithFixedDelay(
              payer::payIfDue, 0, BETWEEN_PAYMENTS.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Waits for further payments of each client. */
  void awaitProgress() {
    payers.forEach(payer -> payer.wanted = payer.done.size() + PROGRESS);
    for (Payer payer : payers) {
      Await.until(
          "payments at " + payer.node,
          () -> Await.unless(payer.done.size() >= payer.wanted, payer.lastReplies));
    }
  }

  /** Stops the clients. Each payment must be in all keys or in none, as its reply has said. */
  void judge() {
    close();
    payers.forEach(Payer::judge);
    assertThat(faults).as("transactions with a reply for only a part").isEmpty();
  }

  @Override
  public void close() {
    threads.close();
  }

  private final class Payer {
    private final Node node;
    private final String account;
    private final String shop;
    private final Queue<String> done = new ConcurrentLinkedQueue<>();
    private final Queue<String> refused = new ConcurrentLinkedQueue<>();
    private volatile String lastReplies = "no reply";
    private volatile int wanted;
    private long due = System.nanoTime();
    private int sent;

    /** The names of its keys start with {@code account} or with {@code shop}. */
    Payer(Node node, String account, String shop) {
      this.node = node;
      this.account = account;
      this.shop = shop;
    }

    void payIfDue() {
      long begun = System.nanoTime();
      if (begun - due >= 0 || done.size() < wanted) {
        pay();
        long ended = System.nanoTime();
        due = ended + Math.min(6 * (ended - begun), longestExtraPause.toNanos());
      }
    }

    private void pay() {
      sent++;
      String id = Integer.toString(sent);
      try {
        WireReply reply =
            exec(
                "INCR %s:paid".formatted(account),
                "RPUSH %s:orders %s".formatted(shop, id),
                "HSET %s:amounts %s 1".formatted(account, id),
                "ZADD %s:due 1 %s".formatted(shop, id),
                "SADD %s:receipts %s".formatted(account, id),
                "XADD %s:events * id %s".formatted(shop, id));
        List<WireReply> parts = reply.items().isEmpty() ? List.of(reply) : reply.items();
        if (parts.stream().noneMatch(part -> part.kind() == '-')) {
          done.add(id);
        } else if (parts.stream().anyMatch(part -> part.kind() != '-')) {
          faults.add(lastReplies);
        } else if (parts.stream().noneMatch(part -> part.text().startsWith("UNKNOWN"))) {
          refused.add(id);
        }
      } catch (UncheckedIOException e) {
        lastReplies = e.toString(); // the payment may have been done
      }
    }

    private WireReply exec(String... commands) {
      List<String> lines = new ArrayList<>(List.of(commands));
      lines.addFirst("MULTI");
      lines.add("EXEC");
      try (RawRespClient client = new RawRespClient(node.respPort())) {
        List<WireReply> replies =
            client.pipeline(lines.stream().map(line -> List.of(line.split(" "))).toList());
        lastReplies = replies.toString();
        return replies.getLast();
      }
    }

    void judge() {
      List<WireReply> found =
          exec(
                  "LRANGE %s:orders 0 -1".formatted(shop),
                  "GET %s:paid".formatted(account),
                  "HLEN %s:amounts".formatted(account),
                  "ZCARD %s:due".formatted(shop),
                  "SCARD %s:receipts".formatted(account),
                  "XLEN %s:events".formatted(shop))
              .items();
      assertThat(found).as(lastReplies).isNotEmpty();
      List<String> orders = found.getFirst().items().stream().map(WireReply::text).toList();
      assertThat(found)
          .extracting(WireReply::text)
          .as("the number of payments in each key of %s", account)
          .containsOnly(Integer.toString(orders.size()));
      assertThat(orders).doesNotHaveDuplicates().containsAll(done).noneMatch(refused::contains);
    }
  }
}
