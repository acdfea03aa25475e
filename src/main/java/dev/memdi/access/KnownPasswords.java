package dev.memdi.access;

import dev.memdi.access.UserList.Match;
import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Caches running and successful password checks, so that each password is hashed once. It holds no
 * password, only an HMAC whose key never leaves the process.
 */
final class KnownPasswords {
  private static final byte[] KEY = Secrets.random(32);

  private final Map<Bytes, CompletableFuture<Optional<Match>>> checks = new ConcurrentHashMap<>();

  static Bytes codeOf(String user, Bytes password) {
    byte[] name = Bytes.utf8(user).array();
    byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(name.length).array();
    return Bytes.wrap(Secrets.hmac(KEY, length, name, password.array()));
  }

  /** A check of this password that has begun, or was successful. */
  Optional<CompletableFuture<Optional<Match>>> find(Bytes code) {
    return Optional.ofNullable(checks.get(code));
  }

  /** The passwords that were right, by their codes. */
  void forEachVerified(BiConsumer<Bytes, Match> action) {
    checks.forEach(
        (code, check) -> check.getNow(Optional.empty()).ifPresent(m -> action.accept(code, m)));
  }

  void add(Bytes code, Match right) {
    checks.put(code, CompletableFuture.completedFuture(Optional.of(right)));
  }

  CompletableFuture<Optional<Match>> begin(Bytes code) {
    CompletableFuture<Optional<Match>> check = new CompletableFuture<>();
    checks.put(code, check);
    return check;
  }

  /** Forgets a check whose password was wrong. Call it before others hear of the result. */
  void forget(Bytes code, CompletableFuture<Optional<Match>> check) {
    checks.remove(code, check);
  }
}
