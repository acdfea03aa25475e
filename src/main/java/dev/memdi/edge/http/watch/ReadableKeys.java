package dev.memdi.edge.http.watch;

import dev.memdi.access.Caller;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;

/** The keys below a prefix that a caller may read, as they were when a watch began. */
final class ReadableKeys {
  private final Caller caller;
  private final String keyspace;
  private final Bytes prefix;
  private final Prefixes first;
  private volatile User last;

  ReadableKeys(Caller caller, String keyspace, Bytes prefix) {
    this.caller = caller;
    this.keyspace = keyspace;
    this.prefix = prefix;
    this.last = caller.user();
    this.first = of(last);
  }

  private Prefixes of(User user) {
    return user.grants().keys(Verb.READ, keyspace).within(prefix);
  }

  /** Whether the caller may still read the same keys. */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless comparison does no harm
  boolean areTheSame() {
    User now = caller.user();
    if (now == last) {
      return true;
    }
    if (!of(now).equals(first)) {
      return false;
    }
    last = now;
    return true;
  }
}
