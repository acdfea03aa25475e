package dev.memdi.edge.resp;

import dev.memdi.access.Need;
import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PendingWrites;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.guard.PlainSets;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Makes a client's reads wait for the writes of their keys that other clients have sent to this
 * node before. Linearizability does not require that, but Redis executes in the order of arrival,
 * and programs that do not await a write's reply rely on it. Runs on the channel's thread.
 *
 * <p>Writes behind a waiting read are not announced. So waits form neither cycles nor chains.
 */
final class ArrivalOrder implements RequestQueue.Listener {
  /** A write that is stuck, as in a client pause, delays reads for this long after its arrival. */
  static final Duration MAX_WAIT = Duration.ofMillis(250);

  /** Commands that count as reads here, although they lack that flag. */
  private static final Set<String> OTHER_READS = Set.of("getex", "watch");

  private static final int MAX_TRANSACTION_KEYS = 256;
  private static final int MAX_WAITS = 1024;

  /** The heap of a wait or of own writes, with their group. */
  private static final int GROUP_BYTES = 96;

  private static final int HASH_BYTES = 24;

  private static final class OwnWrites {
    final PendingWrites.Group group;
    long lastRequest;

    OwnWrites(PendingWrites.Group group) {
      this.group = group;
    }
  }

  /** What holds for all writes of a command that arrive together. */
  private record Writer(Bytes name, KeySpec keys, int keyspace, Prefixes writable) {}

  private record Wait(long request, PendingWrites.Group writes) {}

  private record Read(long request, KeySpec keys, List<Bytes> words) {}

  private final RespBackend backend;
  private final PendingWrites pending;
  private final Client client;
  private final ChannelHandlerContext context;
  private final CRC32C hash = new CRC32C();
  private final Queue<OwnWrites> own = new ArrayDeque<>(1);
  private final Deque<Wait> waits = new ArrayDeque<>(1);
  private @Nullable OwnWrites open;
  private @Nullable Writer writer; // of the last write in the open group
  private @Nullable Read unchecked; // the only request of the connection
  private @Nullable List<Integer> transaction; // the hashes of the keys that EXEC will write
  private long lastBlocking; // the requests behind it have not reached the store, as in Redis
  private long lastExecuted;
  private boolean waiting;

  ArrivalOrder(RespBackend backend, Client client, ChannelHandlerContext context) {
    this.backend = backend;
    this.pending = backend.clients().pendingWrites();
    this.client = client;
    this.context = context;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the parser shares a repeated name
  public void arrived(long number, WireRequest request) {
    checkRead();
    if (writer != null && writer.name == request.words().get(0) && lastBlocking <= lastExecuted) {
      addKeys(number, writer.keys, request.words(), writer);
      return;
    }
    Command command = backend.commands().find(request.words()).orElse(null);
    if (command == null || lastBlocking > lastExecuted) {
      return;
    }
    boolean hasKeys = command.keys().first() > 0 || command.keys().isMovable();
    if (hasKeys ? CommandPipeline.mayBlock(command, request) : command.isIn(Category.BLOCKING)) {
      lastBlocking = number;
    } else if (!hasKeys) {
      followTransaction(number, command.name());
    } else if (command.has(Command.Flag.READONLY) || OTHER_READS.contains(command.name())) {
      if (number == lastExecuted + 1) {
        unchecked = new Read(number, command.keys(), request.words());
      } else if (!pending.isEmpty()) {
        addKeys(number, command.keys(), request.words(), null);
      }
    } else if ((command.has(Command.Flag.WRITE) || command.isIn(Category.SCRIPTING))
        && announces(command.name(), command.needs())) {
      Prefixes writable = client.router().checks().writable();
      Writer next = new Writer(request.words().get(0), command.keys(), hashOfKeyspace(), writable);
      writer = command.isSubcommand() || command.has(Command.Flag.BLOCKING) ? null : next;
      addKeys(number, command.keys(), request.words(), next);
    }
  }

  @Override
  public void arrived(long lastNumber, PlainSets sets) {
    checkRead();
    if (announces("set", Need.WRITE)) {
      int keyspace = hashOfKeyspace();
      Prefixes writable = client.router().checks().writable();
      boolean writesAll = writable.isAll();
      for (int i = 0; i < sets.count(); i++) {
        if (writesAll || writable.contains(sets.name(i))) {
          addWrite(lastNumber, keyspace ^ hashOf(sets.array(), sets.nameAt(i), sets.nameLength(i)));
        }
      }
    }
  }

  @Override
  public long bytes() {
    long hashes = transaction == null ? 0 : transaction.size();
    return (long) GROUP_BYTES * (own.size() + waits.size()) + HASH_BYTES * hashes;
  }

  /**
   * Whether a single read should start after the event loop has read its other sockets. The kernel
   * may report a socket that was just served before one whose write has arrived earlier.
   */
  boolean hasUncheckedRead() {
    return unchecked != null;
  }

  private void checkRead() {
    Read read = unchecked;
    unchecked = null;
    if (read != null && !pending.isEmpty()) {
      addKeys(read.request, read.keys, read.words, null);
    }
  }

  private void followTransaction(long number, String command) {
    List<Integer> keys = transaction;
    switch (command) {
      case "multi" -> transaction = new ArrayList<>();
      case "exec", "discard", "reset" -> transaction = null;
      default -> {}
    }
    if (keys != null && command.equals("exec") && announces(command, Need.USER)) {
      keys.forEach(key -> addWrite(number, key));
    }
  }

  /** Writes that will be refused, or can't start soon, must not delay other clients. */
  private boolean announces(String command, Need need) {
    return lastBlocking <= lastExecuted
        && admits(Long.MAX_VALUE)
        && context.channel().isWritable()
        && !backend.isReplicaPort()
        && client.node().allows(command, need);
  }

  /** {@code writes} is null for a read. */
  private void addKeys(long request, KeySpec keys, List<Bytes> words, @Nullable Writer writes) {
    int keyspace = writes == null ? hashOfKeyspace() : writes.keyspace;
    if (keys.isMovable()) {
      keys.find(words).forEach(key -> addKey(request, keyspace, words.get(key.position()), writes));
      return;
    }
    int last =
        keys.last() < 0 ? words.size() + keys.last() : Math.min(keys.last(), words.size() - 1);
    for (int at = keys.first(); at <= last; at += keys.step()) {
      addKey(request, keyspace, words.get(at), writes);
    }
  }

  private void addKey(long request, int keyspace, Bytes name, @Nullable Writer writes) {
    int keyHash = keyspace ^ hashOf(name.array(), 0, name.length());
    if (writes == null) {
      addRead(request, keyHash);
    } else if (writes.writable.contains(name)) {
      addWrite(request, keyHash);
    }
  }

  /** Ignores the database, since a {@code SELECT} may still be queued. */
  private int hashOfKeyspace() {
    return client.router().keyspace().name().hashCode();
  }

  private int hashOf(byte[] name, int from, int length) {
    hash.reset();
    hash.update(name, from, length);
    return (int) hash.getValue();
  }

  private void addWrite(long request, int keyHash) {
    if (open == null) {
      open = new OwnWrites(pending.begin(client.id(), backend.clock().nanos()));
      own.add(open);
    }
    open.lastRequest = Math.max(open.lastRequest, request);
    pending.add(keyHash, open.group);
    if (transaction != null && transaction.size() < MAX_TRANSACTION_KEYS) {
      transaction.add(keyHash);
    }
  }

  private void addRead(long request, int keyHash) {
    PendingWrites.Group writes = pending.of(keyHash);
    if (writes != null
        && writes.client() != client.id()
        && client.readsAtLeaders()
        && waits.size() < MAX_WAITS
        && (waits.isEmpty() || waits.getLast().writes.number() != writes.number())) {
      waits.add(new Wait(request, writes));
      endGroup();
    }
  }

  /** Later writes begin a new group, so that readers of the earlier ones do not wait for them. */
  void endGroup() {
    open = null;
    writer = null;
  }

  /** Whether the request with that number may start. */
  boolean admits(long request) {
    checkRead();
    while (!waits.isEmpty() && waits.getFirst().writes.done().isDone()) {
      waits.removeFirst();
    }
    return waits.isEmpty() || waits.getFirst().request > request;
  }

  /** Such a request begins a batch, since the views of the current one may be too old for it. */
  boolean followsWrites(long request) {
    return !waits.isEmpty() && waits.getFirst().request <= request;
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Runs {@code retry} when the writes are done for which {@link #admits} has returned false. */
  void await(Runnable retry) {
    waiting = true;
    PendingWrites.Group writes = waits.getFirst().writes;
    long left = writes.arrivedNanos() + MAX_WAIT.toNanos() - backend.clock().nanos();
    Future<?> timeout =
        context
            .executor()
            .schedule(() -> writes.done().complete(false), left, TimeUnit.NANOSECONDS);
    Runnable resume =
        () -> {
          timeout.cancel(false);
          waiting = false;
          retry.run();
        };
    var _ = writes.done().thenRun(() -> ChannelThread.onThread(context, resume));
  }

  /** All requests up to that number have ended. */
  void executed(long request) {
    lastExecuted = request;
    endGroup();
    while (!own.isEmpty() && own.element().lastRequest <= request) {
      pending.end(own.remove().group);
    }
  }
}
