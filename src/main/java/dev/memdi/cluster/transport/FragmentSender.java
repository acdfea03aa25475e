package dev.memdi.cluster.transport;

import dev.memdi.api.Bytes;
import dev.memdi.memory.Reservation;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Sends messages in fragments, within a window, and resends only lost fragments (go-back-N). An
 * actor gets its messages in order. Messages to different actors share the window.
 */
final class FragmentSender {
  /** The fragments that may be unconfirmed, for all messages together. */
  static final int WINDOW = 16;

  /** The messages to an actor are dropped after this many ticks without a receipt. */
  static final int SILENT_TICKS = 20;

  /** Further messages to one actor are dropped, as in the queue of Pekko's remoting. */
  private static final int MAX_QUEUED = 256;

  /** {@code paid} is closed when the message has arrived or is dropped. */
  record Send(ActorRef<?> to, Object message, int sizeEstimate, Reservation paid)
      implements LargeMessageReceiver.Command {}

  private static final class Transfer {
    final int sizeEstimate;
    final Reservation paid;
    final Deque<Send> queued; // behind this one
    final Deque<ByteBuffer> unsent = new ArrayDeque<>();
    final Deque<Fragment.Data> unconfirmed = new ArrayDeque<>();
    Fragment.Header header;
    int sent;
    int confirmed;
    int round = 1;
    int silentTicks;

    Transfer(Fragment.Header header, Send send, Deque<Send> queued) {
      this.header = header;
      this.sizeEstimate = send.sizeEstimate;
      this.paid = send.paid;
      this.queued = queued;
    }
  }

  private final FragmentHost host;
  private final ActorRef<?> self;
  private final int fragmentBytes;
  private final Map<Long, Transfer> byId = new LinkedHashMap<>();
  private final Map<ActorPath, Deque<Send>> queues = new LinkedHashMap<>();
  private long lastId;

  /**
   * @param firstId differs between incarnations, since a receiver remembers messages for a while
   */
  FragmentSender(FragmentHost host, ActorRef<?> self, int fragmentBytes, long firstId) {
    this.host = host;
    this.self = self;
    this.fragmentBytes = fragmentBytes;
    this.lastId = firstId;
  }

  boolean isIdle() {
    return byId.isEmpty();
  }

  /** Takes a message, which the caller has counted. */
  void add(Send send) {
    Deque<Send> queued = queues.get(send.to.path());
    if (queued == null) {
      begin(send, new ArrayDeque<>());
    } else if (queued.size() < MAX_QUEUED) {
      queued.add(send);
    } else {
      drop(send);
    }
  }

  private void drop(Send send) {
    host.count(send.to, -send.sizeEstimate);
    send.paid.close();
  }

  private void begin(Send send, Deque<Send> queued) {
    var header = new Fragment.Header(++lastId, self, send.to, 0, "", 0);
    Transfer transfer = new Transfer(header, send, queued);
    queues.put(send.to.path(), queued);
    byId.put(header.id(), transfer);
    probe(transfer); // the receiver's node learns at once that its answer is coming
    host.encode(send.message, encoded -> encoded(header.id(), encoded));
  }

  private void encoded(long id, Optional<FragmentHost.Encoded> encoded) {
    Transfer transfer = byId.get(id);
    if (transfer != null && encoded.isEmpty()) {
      end(transfer);
    } else if (transfer != null) {
      FragmentHost.Encoded all = encoded.get();
      int length = all.pieces().stream().mapToInt(ByteBuffer::remaining).sum();
      transfer.header =
          new Fragment.Header(
              id, self, transfer.header.to(), all.serializer(), all.manifest(), length);
      transfer.unsent.addAll(all.pieces());
      fillWindow(transfer);
    }
  }

  void received(Fragment.Receipt receipt) {
    Transfer transfer = byId.get(receipt.id());
    if (transfer == null) {
      return;
    }
    transfer.silentTicks = 0;
    boolean isLost = receipt.lossIn() == transfer.round;
    if (receipt.received() == Fragment.Receipt.ENDED
        || (isLost && receipt.received() < transfer.confirmed)) { // the receiver has forgotten it
      end(transfer);
    } else if (receipt.received() != Fragment.Receipt.WAIT) {
      transfer.confirmed = Math.max(transfer.confirmed, receipt.received());
      transfer.unconfirmed.removeIf(data -> data.offset() < transfer.confirmed);
      if (isLost) {
        transfer.round++;
        transfer.unconfirmed.forEach(data -> host.send(data.header().to(), data));
      }
      fillWindow(transfer);
    }
  }

  private void fillWindow(Transfer transfer) {
    while (transfer.sent < transfer.header.length()
        && transfer.unconfirmed.size() < Math.max(1, WINDOW / byId.size())) {
      byte[] bytes = new byte[Math.min(fragmentBytes, transfer.header.length() - transfer.sent)];
      for (int at = 0; at < bytes.length; ) {
        ByteBuffer piece = transfer.unsent.element();
        int length = Math.min(piece.remaining(), bytes.length - at);
        piece.get(bytes, at, length);
        at += length;
        if (!piece.hasRemaining()) {
          transfer.unsent.remove();
        }
      }
      var data = new Fragment.Data(transfer.header, transfer.sent, Bytes.wrap(bytes));
      transfer.sent += bytes.length;
      transfer.unconfirmed.add(data);
      host.send(transfer.header.to(), data);
    }
  }

  /** Counts ticks and no time: after a pause of this process, every receiver would look silent. */
  void tick() {
    for (Transfer transfer : List.copyOf(byId.values())) {
      if (++transfer.silentTicks > SILENT_TICKS) {
        transfer.queued.forEach(this::drop);
        transfer.queued.clear();
        end(transfer);
      } else if (transfer.silentTicks > 1) {
        probe(transfer);
      }
    }
  }

  private void probe(Transfer transfer) {
    host.send(
        transfer.header.to(), new Fragment.Probe(transfer.header, transfer.sent, transfer.round));
  }

  private void end(Transfer transfer) {
    byId.remove(transfer.header.id());
    host.count(transfer.header.to(), -transfer.sizeEstimate);
    transfer.paid.close();
    if (transfer.queued.isEmpty()) {
      queues.remove(transfer.header.to().path());
    } else {
      begin(transfer.queued.remove(), transfer.queued);
    }
  }
}
