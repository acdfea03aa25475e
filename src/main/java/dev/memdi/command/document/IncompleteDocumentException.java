package dev.memdi.command.document;

/** A JSON document lacks pieces, as when its restore was interrupted. */
public final class IncompleteDocumentException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  IncompleteDocumentException(String message) {
    super(message);
  }
}
