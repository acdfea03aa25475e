package dev.memdi.access;

import dev.memdi.api.Step;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys of a keyspace that {@link Grants} allow, in the forms that the guards need. These are
 * large for a user with many patterns, so all its connections share them. Thread-safe.
 */
public final class KeyPermissions {
  private final Grants grants;

  private final Prefixes read;
  private final Prefixes write;
  private final PrefixMatcher readable;
  private final PrefixMatcher writable;
  private final Map<Boolean, Step.Script.Allowed> ofScripts = new ConcurrentHashMap<>();

  KeyPermissions(Grants grants, String keyspace) {
    this.grants = grants;
    this.read = grants.keys(Verb.READ, keyspace);
    this.write = grants.keys(Verb.WRITE, keyspace);
    this.readable = new PrefixMatcher(read);
    this.writable = new PrefixMatcher(write);
  }

  public Prefixes read() {
    return read;
  }

  public Prefixes write() {
    return write;
  }

  /** Returns a matcher of {@link #read} for one connection. */
  public PrefixMatcher newReadMatcher() {
    return new PrefixMatcher(readable);
  }

  /** Returns a matcher of {@link #write} for one connection. */
  public PrefixMatcher newWriteMatcher() {
    return new PrefixMatcher(writable);
  }

  /** The permissions that travel with a script. They are built for the first one. */
  public Step.Script.Allowed ofScripts(boolean auditsWrites) {
    return Grants.shared(ofScripts, auditsWrites, this::allowed);
  }

  private Step.Script.Allowed allowed(boolean auditsWrites) {
    return ScriptTermsCodec.encode(
        new ScriptTerms(
            read,
            write,
            grants.channels(Verb.PUBLISH),
            grants.channels(Verb.SUBSCRIBE),
            grants.commands(),
            grants.areRedisRules() && !grants.isUnlimited(),
            auditsWrites ? ScriptAudit.Scope.WRITES : ScriptAudit.Scope.EVENTS));
  }
}
