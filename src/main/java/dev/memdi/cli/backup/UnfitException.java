package dev.memdi.cli.backup;

import java.io.IOException;

/** The cluster can't take the backup. No key was written. */
final class UnfitException extends IOException {
  private static final long serialVersionUID = 1L;

  UnfitException(String what, String advice) {
    super(what + ": nothing was written. " + advice);
  }
}
