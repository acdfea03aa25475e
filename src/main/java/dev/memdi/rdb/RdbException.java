package dev.memdi.rdb;

import java.io.IOException;

/** RDB data that is damaged, or that memdi can't hold. The message has the key and the offset. */
public final class RdbException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  RdbException(String reason, String place) {
    super(place + ": " + reason);
    this.reason = reason;
  }

  /** The message without the key and the offset. */
  public String reason() {
    return reason;
  }
}
