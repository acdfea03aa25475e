package dev.memdi.cli.migration;

/** Ends an import or an export. Unlike an {@code IOException}, it is never a reason to retry. */
public final class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ImportException(String message) {
    super(message);
  }
}
