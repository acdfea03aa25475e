package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Knows the users and signs them in. All edges of a node share it. Thread-safe; only {@link
 * #reload} may block. The check of a password completes on its own thread, so continue on yours.
 */
public interface Access {
  /** A client that has not signed in. */
  Caller anonymous(Origin origin);

  CompletionStage<SignIn> signIn(Origin origin, String user, Bytes secret);

  /** Signs in the user with that secret, which must be a generated one. */
  CompletionStage<SignIn> signIn(Origin origin, Bytes secret);

  /**
   * The caller of a new connection: the user that its valid certificate names. The caller is
   * anonymous without a certificate, and while there is no such user.
   */
  Caller callerOf(Origin origin, Optional<String> certifiedUser);

  /** All users, by name. Without users, clients need not sign in. */
  List<User> users();

  /** Reads the users again. Returns what is wrong with them; they stay as they were then. */
  Optional<String> reload();

  AuditLog audit();
}
