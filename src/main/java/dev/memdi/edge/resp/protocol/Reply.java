package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A reply that can be written in either version of the protocol. */
public interface Reply {
  Reply OK = ReplyWriter::ok;
  Reply QUEUED = simple("QUEUED");
  Reply NULL = ReplyWriter::nullValue;
  Reply NULL_ARRAY = ReplyWriter::nullArray;

  void write(ReplyWriter out);

  /** Replies that are pushed like messages. {@code CLIENT REPLY} does not turn them off. */
  record Pushed(List<Reply> each) implements Reply {
    @Override
    public void write(ReplyWriter out) {
      each.forEach(reply -> reply.write(out));
    }
  }

  /** An error as the whole reply to a command. */
  record Failure(String line) implements Reply {
    @Override
    public void write(ReplyWriter out) {
      out.error(line);
    }
  }

  /** A script's error is its result, so it keeps its whole length. */
  static Reply of(ReplyValue value) {
    return value instanceof ReplyValue.Failure(String line)
        ? new Failure(line)
        : out -> out.value(value);
  }

  static Reply simple(String line) {
    return out -> out.simple(line);
  }

  /** An error may quote an argument of any size, so a long one loses its middle. */
  static Reply error(String line) {
    int kept = 1024; // characters at each end
    return new Failure(
        line.length() <= 2 * kept
            ? line
            : line.substring(0, kept) + "..." + line.substring(line.length() - kept));
  }

  static Reply integer(long number) {
    return out -> out.integer(number);
  }

  static Reply bulk(Bytes bytes) {
    return out -> out.bulk(bytes);
  }

  static Reply bulk(String text) {
    return bulk(Bytes.utf8(text));
  }

  static Reply array(List<? extends Reply> replies) {
    return out -> {
      out.array(replies.size());
      replies.forEach(reply -> reply.write(out));
    };
  }

  static Reply array(Reply... replies) {
    return array(List.of(replies));
  }

  /** An array with the reply for each item. */
  static <T> Reply arrayOf(Collection<T> items, Function<? super T, Reply> reply) {
    return array(items.stream().map(reply).toList());
  }

  /** A set; an array in version 2. */
  static Reply set(List<? extends Reply> replies) {
    return out -> {
      out.set(replies.size());
      replies.forEach(reply -> reply.write(out));
    };
  }

  /** A map; an array of keys and values in version 2. */
  static Reply map(Map<String, ? extends Reply> entries) {
    return out -> {
      out.map(entries.size());
      entries.forEach((key, value) -> {
        out.bulk(Bytes.utf8(key));
        value.write(out);
      });
    };
  }

  /** Text for people: a verbatim string, or a bulk string in version 2. */
  static Reply verbatim(String text) {
    return out -> out.verbatim(text);
  }
}
