package dev.memdi.api.codec;

import dev.memdi.api.Cause;

/** What the events of a watch contain. */
public enum ChangeDetail {
  VALUES,

  /** No values, but also {@link Cause#NEW}. */
  KEYS_AND_CREATIONS,

  /** The same, but missing deletions of a flush are no gap, since Redis does not report them. */
  NOTIFICATIONS
}
