package dev.memdi.leaderless.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Siblings;
import dev.memdi.leaderless.core.CompressedContext;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.wire.ContextCodec;
import java.util.Optional;

/**
 * Issues and checks the causal contexts of clients. A client gets one with a read, and passes it
 * back with a write, at any node and any time later.
 */
record ClientContexts(
    ContextCodec codec, Siblings siblings, PartitionState state, RetiredWriters retired) {

  /** This replica's causal context of a key. */
  Context of(Key key) {
    retired.update(state.versionVector());
    return codec.write(
        key, CompressedContext.of(state.context(key), state.get(TableKeys.of(key)), retired));
  }

  /** Empty if it is not a context of this key, or only a part of one. */
  Optional<Replaced> read(Key key, Context context) {
    return codec
        .read(key, context)
        .map(seen -> {
          retired.update(state.versionVector());
          return seen.expand(state.seen(TableKeys.of(key)), retired);
        });
  }

  /** Refuses a write whose context is damaged, or missing where the keyspace demands one. */
  Optional<Refusal> refuse(Operation operation) {
    return switch (operation) {
      case Operation.Set set -> refuse(set.key(), set.condition());
      case Operation.Delete delete -> refuse(delete.key(), delete.condition());
      case Operation.SetMany many when refusesBlind() ->
          many.sets().stream()
              .filter(set -> set.condition() instanceof Condition.Always)
              .findFirst()
              .map(set -> Refusal.Invalid.needsContext(set.key()));
      default -> Optional.empty();
    };
  }

  private Optional<Refusal> refuse(Key key, Condition condition) {
    return switch (condition) {
      case Condition.Seen(Context context) when read(key, context).isEmpty() ->
          Optional.of(
              RefusalKind.OTHER.with(
                  "the context is not of this key, or damaged: pass it on as a read returned it"));
      case Condition.Always _ when refusesBlind() -> Optional.of(Refusal.Invalid.needsContext(key));
      default -> Optional.empty();
    };
  }

  private boolean refusesBlind() {
    return siblings.shown() && siblings.blind() == Siblings.Blind.REFUSE;
  }
}
