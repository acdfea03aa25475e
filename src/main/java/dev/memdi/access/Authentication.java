package dev.memdi.access;

/** The answer to an authentication attempt. */
public sealed interface Authentication {
  record Accepted(Caller caller) implements Authentication {}

  /** There is no such user, or the secret is wrong: {@code message} does not say which. */
  record Rejected(String message) implements Authentication {}

  /** Too many attempts are being checked, or this address has just failed: try again later. */
  record Busy(String message) implements Authentication {}
}
