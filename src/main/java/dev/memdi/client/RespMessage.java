package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import java.util.List;
import java.util.Set;

/** A message of a node in version 3 of the Redis protocol. */
sealed interface RespMessage {
  ReplyValue value();

  /** An error reply. */
  record Failure(String line) implements RespMessage {
    @Override
    public ReplyValue value() {
      return new ReplyValue.Failure(line);
    }

    String code() {
      return ReplyValue.Failure.codeOf(line);
    }

    /** Whether the user may not do this, at any node. */
    boolean isDenial() {
      return Set.of("WRONGPASS", "NOAUTH", "NOPERM").contains(code());
    }

    /** Whether this node can't serve at the moment, while another one may. */
    boolean isOfNode() {
      return code().equals("LOADING") || code().equals("CLUSTERDOWN");
    }

    Refusal refusal() {
      if (isDenial()) {
        return Refusal.Invalid.denied(line.replaceFirst("^NOPERM access denied: ", ""));
      }
      return code().equals("WRONGTYPE")
          ? RefusalKind.WRONG_TYPE.with(": " + line)
          : Refusal.Invalid.ofCommand(line);
    }
  }

  record Bulk(Bytes bytes) implements RespMessage {
    @Override
    public ReplyValue value() {
      return new ReplyValue.Bulk(bytes);
    }
  }

  /** A message that answers no command, with those of its elements that are bulk strings. */
  record Push(List<Bytes> words) implements RespMessage {
    @Override
    public ReplyValue value() {
      return ReplyValue.array(words.stream().map(ReplyValue::bulk).toList());
    }
  }

  /** Any other reply. */
  record Other(ReplyValue value) implements RespMessage {}
}
