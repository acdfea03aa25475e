package dev.memdi.edge.resp.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** Collects keys for a reply, up to its maximum size. */
public final class KeyList {
  private static final int OVERHEAD = 16;

  private final List<Reply> keys = new ArrayList<>();
  private final long limit;
  private long bytes;

  public KeyList(Call call) {
    this.limit = call.backend().settings().limits().sessionPendingBytes();
  }

  /** Adds a key; returns false if the reply is then too large. */
  public boolean add(Bytes key) {
    bytes += key.length() + OVERHEAD;
    keys.add(Reply.bulk(key));
    return fits();
  }

  public boolean fits() {
    return bytes <= limit;
  }

  public int size() {
    return keys.size();
  }

  public Reply reply() {
    return Reply.array(keys);
  }

  /** The error reply if the keys did not fit. */
  public Reply tooLarge(String advice) {
    Refusal refusal = new Refusal.TooLarge("the answer", bytes, limit);
    return Reply.error(CommandException.line(refusal) + ": " + advice);
  }
}
