package dev.memdi.command.document;

/** A JSON document lacks pieces, as when its restore was interrupted. */
public final class IncompleteDocumentException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** A part of the error of each command that meets such a document. */
  public static final String ADVICE = ". Finish its restore, or delete the key";

  IncompleteDocumentException(String message) {
    super(message);
  }
}
