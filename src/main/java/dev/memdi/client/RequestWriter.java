package dev.memdi.client;

import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.client.protocol.ClusterMap;
import java.io.IOException;
import java.util.List;

/** Sends calls to a node, many small ones in one command. */
final class RequestWriter {
  private static final int LARGE = 64 * 1024;

  private final NodeSocket socket;
  private final ClusterMap limits;
  private final int longestWord;
  private final Outbox outbox;
  private final ByteWriter together = new ByteWriter(LARGE);

  RequestWriter(NodeSocket socket, ClusterMap limits, Outbox outbox) {
    this.socket = socket;
    this.limits = limits;
    this.longestWord = Math.min(LARGE, limits.longestWord()); // the node may lower its limit
    this.outbox = outbox;
  }

  void write(List<Outbox.Numbered> calls) throws IOException {
    for (Outbox.Numbered numbered : calls) {
      PendingCall call = numbered.call();
      ByteWriter one = new ByteWriter(256);
      try {
        call.message(numbered.sequence(), System.nanoTime()).write(one);
      } catch (RuntimeException e) { // a null in it, for example; the other calls are still sent
        refuse(numbered, RefusalKind.OTHER.with("the request can't be sent: " + e));
        continue;
      }
      if (one.size() > limits.longestCommand()) {
        refuse(numbered, new Refusal.TooLarge("the request", one.size(), limits.longestCommand()));
      } else if (one.size() > LARGE) {
        send(); // the earlier ones first
        socket.execute(one.array(), one.size(), longestWord);
      } else {
        if (together.size() + one.size() > LARGE) {
          send();
        }
        together.putRaw(one.array(), 0, one.size());
      }
    }
    send();
  }

  private void refuse(Outbox.Numbered numbered, Refusal why) {
    PendingCall call = outbox.answered(numbered.sequence());
    if (call != null) { // else another node has got it meanwhile
      call.refuse(why);
    }
  }

  private void send() throws IOException {
    if (together.size() > 0) {
      socket.execute(together.array(), together.size(), longestWord);
      together.truncate(0);
    }
  }
}
