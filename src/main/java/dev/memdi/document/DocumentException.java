package dev.memdi.document;

/** A JSON text or a path is invalid. */
public final class DocumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final int position;
  private final String reason;

  DocumentException(String subject, int position, String reason) {
    super("invalid " + subject + " at position " + position + ": " + reason);
    this.position = position;
    this.reason = reason;
  }

  /** The offset of the fault in bytes, from 0. */
  public int position() {
    return position;
  }

  String reason() {
    return reason;
  }
}
