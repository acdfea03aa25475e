package dev.memdi.edge.resp.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Errors;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** Collects keys for a reply, up to its maximum size. */
public final class KeyList {
  private static final int OVERHEAD = 16;

  private final List<Reply> keys = new ArrayList<>();
  private final long most;
  private long bytes;

  private KeyList(long most) {
    this.most = most;
  }

  public static KeyList of(Call call) {
    return new KeyList(call.backend().settings().limits().sessionPendingBytes());
  }

  /** Adds a key; returns false if the reply is then too large. */
  public boolean add(Bytes key) {
    bytes += key.length() + OVERHEAD;
    keys.add(Reply.bulk(key));
    return bytes <= most;
  }

  public int size() {
    return keys.size();
  }

  public Reply reply() {
    return Reply.array(keys);
  }

  /** The error reply if the keys did not fit. */
  public Reply tooLarge(String advice) {
    Refusal refusal = new Refusal.TooLarge("the answer", bytes, most);
    return Reply.error(Errors.line(refusal) + ": " + advice);
  }
}
