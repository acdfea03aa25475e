package dev.memdi.document;

/** A JSON text or a path is invalid. */
public final class DocumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final boolean isUnsupported;

  DocumentException(String subject, int position, String reason) {
    this(subject, position, reason, false);
  }

  DocumentException(String subject, int position, String reason, boolean isUnsupported) {
    super("invalid " + subject + " at position " + position + ": " + reason);
    this.reason = reason;
    this.isUnsupported = isUnsupported;
  }

  /** Whether only memdi refuses the input, and Redis may accept it. */
  public boolean isUnsupported() {
    return isUnsupported;
  }

  String reason() {
    return reason;
  }
}
