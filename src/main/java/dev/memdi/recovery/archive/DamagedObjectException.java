package dev.memdi.recovery.archive;

import java.io.IOException;

/** An object of an archive is damaged or missing. The message names it. */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String name;

  DamagedObjectException(String name, String location, String what) {
    super(location + " " + what);
    this.name = name;
  }

  /** The object's name within its archive. */
  public String name() {
    return name;
  }
}
