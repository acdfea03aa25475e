package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.PushQueue;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.pubsub.Channels.Origin;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The clients that have sent {@code MONITOR}. Thread-safe. */
public final class Monitors {
  record Line(int database, ShownCommand command) {}

  /** The bytes of commands that each client's thread has not written yet. */
  private final Map<Client, AtomicLong> waiting = new ConcurrentHashMap<>();

  private final PushQueue queue = new PushQueue();

  public void add(Client client) {
    client.stats().set(ClientStats.ClientFlag.MONITOR, true);
    waiting.putIfAbsent(client, new AtomicLong());
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Sends commands to all monitors. Each is formatted on the thread of its monitor. */
  void feed(List<Line> lines, RespBackend backend) {
    long bytes =
        lines.stream().mapToLong(each -> new WireRequest(each.command.words()).weight()).sum();
    long now = backend.clock().epochMillis();
    String start = String.format(Locale.ROOT, "%d.%03d000 [", now / 1000, now % 1000);
    List<Client> viewers = new ArrayList<>();
    waiting.forEach((client, unwritten) -> {
      if (!isOn(client) || !backend.clients().isOpen(client)) {
        waiting.computeIfPresent(
            client, (_, same) -> isOn(client) && backend.clients().isOpen(client) ? same : null);
      } else if (!client.node().allows("monitor", Need.STATUS)) {
        client.close();
      } else if (unwritten.getAndAdd(bytes) > backend.settings().limits().sessionPendingBytes()) {
        backend.clients().countCutOff();
        waiting.remove(client);
        client.close();
      } else {
        viewers.add(client);
      }
    });
    queue.add(
        Origin.THIS_NODE, viewers, bytes, client -> out -> write(lines, start, bytes, client, out));
  }

  private void write(List<Line> lines, String start, long bytes, Client viewer, ReplyWriter out) {
    AtomicLong unwritten = waiting.get(viewer);
    if (unwritten != null) {
      unwritten.addAndGet(-bytes);
    }
    if (isOn(viewer)) {
      lines.forEach(each -> Reply.simple(format(start, each, viewer)).write(out));
    }
  }

  private static boolean isOn(Client client) {
    return client.stats().is(ClientStats.ClientFlag.MONITOR);
  }

  private static String format(String start, Line shown, Client viewer) {
    StringBuilder line = new StringBuilder(start).append(shown.database);
    line.append(' ').append(shown.command.address()).append(']');
    for (Bytes argument : shown.command.argumentsFor(viewer.node().user())) {
      line.append(" \"");
      for (byte next : argument.array()) {
        int special = "\"\\\n\r\t\7\b".indexOf(next);
        if (special >= 0) {
          line.append('\\').append("\"\\nrtab".charAt(special));
        } else if (next < ' ' || next > '~') {
          line.append("\\x").append(HexFormat.of().toHexDigits(next));
        } else {
          line.append((char) next);
        }
      }
      line.append('"');
    }
    return line.toString();
  }
}
