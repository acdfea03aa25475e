package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Access without users of a cluster. */
interface StubAccess extends Access {
  @Override
  default Caller authenticateByDefault(Caller caller, Optional<Bytes> secret) {
    return caller;
  }

  @Override
  default boolean expectsAuthentication() {
    return !users().isEmpty();
  }

  @Override
  default boolean isWaiting() {
    return false;
  }

  @Override
  default CompletionStage<Void> afterWaiting() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  default CompletionStage<Boolean> afterRecheck() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  default void listen(Runnable listener) {}

  @Override
  default Optional<UserRules> rules(String name) {
    return Optional.empty();
  }

  @Override
  default UserRules check(String name, List<String> rules) {
    return UserRules.initial(name).with(rules, _ -> true);
  }
}
