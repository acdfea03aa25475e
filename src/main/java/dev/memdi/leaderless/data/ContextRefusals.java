package dev.memdi.leaderless.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Siblings;
import java.util.Optional;

/** Refuses writes whose context is damaged, or missing where the keyspace wants one. */
final class ContextRefusals {
  private final Siblings siblings;
  private final ClientContexts contexts;

  ContextRefusals(Siblings siblings, ClientContexts contexts) {
    this.siblings = siblings;
    this.contexts = contexts;
  }

  Optional<Refusal> refuse(Operation operation) {
    return refuseContext(operation).or(() -> refuseBlind(operation));
  }

  private Optional<Refusal> refuseContext(Operation operation) {
    Optional<Refusal> damaged =
        Optional.of(
            new Refusal.Invalid(
                "the context is not of this key, or damaged: pass it on as a read returned it"));
    return switch (operation) {
      case Operation.Set(Key key, var value, var expiry, Condition.Seen(Context context)) ->
          contexts.read(key, context).isPresent() ? Optional.empty() : damaged;
      case Operation.Delete(Key key, Condition.Seen(Context context)) ->
          contexts.read(key, context).isPresent() ? Optional.empty() : damaged;
      default -> Optional.empty();
    };
  }

  /** A write that does not tell what its client has seen may not be welcome. */
  private Optional<Refusal> refuseBlind(Operation operation) {
    if (!siblings.shown()) {
      return Optional.empty();
    }
    return switch (operation) {
      case Operation.Set set when set.condition() instanceof Condition.Always ->
          refuseBlind(set.key());
      case Operation.Delete delete when delete.condition() instanceof Condition.Always ->
          siblings.blind() == Siblings.Blind.REFUSE ? refuseBlind(delete.key()) : Optional.empty();
      case Operation.SetMany many ->
          many.sets().stream().flatMap(set -> refuseBlind(set).stream()).findFirst();
      default -> Optional.empty();
    };
  }

  private Optional<Refusal> refuseBlind(Key key) {
    return switch (siblings.blind()) {
      case REPLACE, BESIDE -> Optional.empty();
      case REFUSE -> Optional.of(Refusal.Invalid.needsContext(key));
    };
  }
}
