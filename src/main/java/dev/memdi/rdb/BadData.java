package dev.memdi.rdb;

import java.io.IOException;

/** Why decoding has stopped. {@link RdbReader} adds the key and the offset. */
final class BadData extends IOException {
  private static final long serialVersionUID = 1L;

  BadData(String reason) {
    super(reason);
  }

  static BadData damaged(String what) {
    return new BadData("the data is damaged: " + what);
  }

  static void check(boolean holds, String otherwise) throws BadData {
    if (!holds) {
      throw damaged(otherwise);
    }
  }
}
