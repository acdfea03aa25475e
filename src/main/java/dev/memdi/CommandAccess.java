package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs the commands of the typed views, and reads their replies. */
record CommandAccess(KeyValues store) {
  /** Longer timeouts are cut to this, since commands refuse an end that overflows. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(365_000);

  <T> CompletionStage<T> read(Function<ReplyValue, T> reader, Object... arguments) {
    return begin(true, reader, arguments).result();
  }

  <T> CompletionStage<T> write(Function<ReplyValue, T> reader, Object... arguments) {
    return begin(false, reader, arguments).result();
  }

  CompletionStage<Void> run(Object... arguments) {
    return write(reply -> reply, arguments).thenAccept(reply -> {});
  }

  /** Each argument is bytes, a key, text or a number, or several of these. */
  <T> Wait<T> begin(boolean reads, Function<ReplyValue, T> reader, Object... arguments) {
    List<Bytes> all = new ArrayList<>();
    add(List.of(arguments), all);
    return store.begin(all, reads, reader);
  }

  private static void add(Object argument, List<Bytes> all) {
    switch (argument) {
      case Bytes bytes -> all.add(bytes);
      case Key key -> all.add(key.bytes());
      case Iterable<?> several -> several.forEach(each -> add(each, all));
      default -> all.add(Bytes.utf8(argument.toString()));
    }
  }

  /** A timeout for a command, which would take 0 for no timeout at all. */
  static long millis(Duration timeout) {
    return timeout.isNegative()
        ? 1
        : Math.max(1, (timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout).toMillis());
  }

  static String seconds(Duration timeout) {
    return millis(timeout) + "e-3";
  }

  static long integer(ReplyValue reply) {
    return ((ReplyValue.Int) reply).value();
  }

  static Bytes bytes(ReplyValue reply) {
    return reply instanceof ReplyValue.Real real ? real.text() : ((ReplyValue.Bulk) reply).bytes();
  }

  static Optional<ReplyValue> present(ReplyValue reply) {
    return reply instanceof ReplyValue.Null ? Optional.empty() : Optional.of(reply);
  }

  /** The items of an aggregate; none for a null. */
  static List<ReplyValue> items(ReplyValue reply) {
    return reply instanceof ReplyValue.Null ? List.of() : ((ReplyValue.Aggregate) reply).items();
  }
}
