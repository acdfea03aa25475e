package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Knows the users and authenticates them. All edges of a node share it. Thread-safe; only {@link
 * #reload} may block. The check of a password completes on its own thread, so continue on yours.
 */
public interface Access {
  /** A client that has not authenticated. */
  Caller anonymous(Origin origin);

  CompletionStage<Authentication> authenticate(Origin origin, String user, Bytes secret);

  /** Authenticates the user with that secret, which must be a generated one. */
  CompletionStage<Authentication> authenticate(Origin origin, Bytes secret);

  /**
   * The caller of a new connection: the user that its valid certificate names. The caller is
   * anonymous without a certificate, and while there is no such user.
   */
  Caller callerOf(Origin origin, Optional<String> certifiedUser);

  /**
   * As in Redis, a connection is authenticated as {@code default} while that user needs no
   * password. So it stays authenticated when {@code default} gets one.
   *
   * @param secret what the client has sent, which counts if the node's users prove to be outdated
   */
  Caller authenticateByDefault(Caller caller, Optional<Bytes> secret);

  /** All users of the file and of the cluster, by name. */
  List<User> users();

  /** Reads the users again. Returns what is wrong with them; they stay as they were then. */
  Optional<String> reload();

  AuditLog audit();

  /** Whether the node's file has users, or {@code default} has a password or is disabled. */
  boolean expectsAuthentication();

  /** Whether this node has yet to read the cluster's users. */
  boolean isWaiting();

  /** Completes when the node no longer {@link #isWaiting}, or after a request's timeout. */
  CompletionStage<Void> afterWaiting();

  /**
   * Completes with true when the sign-ins against cached users have been checked again, or with
   * false after a request's timeout.
   */
  CompletionStage<Boolean> afterRecheck();

  /** Calls {@code listener} after each change of the users, on any thread. */
  void listen(Runnable listener);

  /** The rules of a user of the cluster; empty if there is none, or the file has that name. */
  Optional<UserRules> rules(String name);

  /**
   * The user that these further rules would make, as far as this node knows it.
   *
   * @throws IllegalArgumentException if a rule is wrong, or the file has that name
   */
  UserRules check(String name, List<String> rules);
}
