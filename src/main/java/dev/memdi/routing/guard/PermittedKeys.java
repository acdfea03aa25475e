package dev.memdi.routing.guard;

import dev.memdi.access.KeyPermissions;
import dev.memdi.access.PrefixMatcher;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.KeyUses.Use;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A user's key permissions in one keyspace, which apply to all its databases. Each connection has
 * an instance, so data that grows with the user's rules belongs in {@link KeyPermissions}.
 */
record PermittedKeys(
    User user,
    String keyspace,
    Prefixes read,
    Prefixes write,
    PrefixMatcher readable,
    PrefixMatcher writable,
    KeyPermissions shared,
    boolean auditsWrites)
    implements KeyUses.Finder<PermittedKeys.Denial> {
  private static final Key ALL = new Key(Bytes.EMPTY);

  static PermittedKeys of(User user, String keyspace, boolean auditsWrites) {
    KeyPermissions shared = user.grants().keyPermissions(keyspace);
    return new PermittedKeys(
        user,
        keyspace,
        shared.read(),
        shared.write(),
        shared.newReadMatcher(),
        shared.newWriteMatcher(),
        shared,
        auditsWrites);
  }

  Step.Script.Allowed allowed() {
    return shared.ofScripts(auditsWrites);
  }

  /** An action that the user may not do. The key may also be a prefix. */
  record Denial(Verb verb, String keyspace, Key key) {
    /** For messages: a long key is cut. */
    String target() {
      return keyspace + "/" + key;
    }

    /** For the audit log. */
    String wholeTarget() {
      return keyspace + "/" + Database.name(key).utf8();
    }
  }

  boolean areUnlimited() {
    return read.isAll() && write.isAll();
  }

  /**
   * Returns the denial of an operation; empty if the user may execute it. Scans and counts are
   * narrowed instead, and denied only if no key remains.
   */
  Optional<Denial> refuse(Operation operation) {
    return Optional.ofNullable(
        switch (operation) {
          case SetRun _ -> at(ALL, Use.UNKNOWN);
          case Operation.ReadEach each -> // its scans are not narrowed
              KeyUses.find(each, (key, use) -> at(key, use == Use.SCAN ? Use.PATTERN : use));
          default -> KeyUses.find(operation, this);
        });
  }

  /**
   * Splits a scan or a count into one read for each prefix that the user may read. Returns an empty
   * list for other operations.
   */
  List<Operation> narrow(Operation operation) {
    return switch (operation) {
      case Operation.Scan(Bytes prefix, var after, int limit) ->
          each(prefix, part -> new Operation.Scan(part, after, limit));
      case Operation.Names(Bytes prefix, var after, int limit) ->
          each(prefix, part -> new Operation.Names(part, after, limit));
      case Operation.Count(Bytes prefix) -> each(prefix, Operation.Count::new);
      case Operation.Fetch fetch when KeyDraw.isIn(fetch) -> {
        KeyDraw draw = KeyDraw.of(fetch);
        yield each(draw.prefix(), part -> new KeyDraw(part, draw.seed()).toOperation());
      }
      default -> List.of();
    };
  }

  private List<Operation> each(Bytes prefix, Function<Bytes, Operation> read) {
    Key start = new Key(prefix);
    if (Database.of(start) == Database.SCRIPTS) {
      return List.of(); // the user may read all keys, or none of these
    }
    return read().ranges(Database.name(start)).stream()
        .map(name -> read.apply(Database.key(Database.of(start), name).bytes()))
        .toList();
  }

  Optional<Denial> refuse(List<Step> steps) {
    return Optional.ofNullable(KeyUses.find(steps, this));
  }

  @Override
  public @Nullable Denial at(Key key, Use use) {
    Bytes name = Database.name(key);
    boolean granted =
        switch (use) {
          case READ, HISTORY -> readable.matches(name);
          case PATTERN -> read.covers(name);
          case WRITE -> writable.matches(name);
          // a check reveals no more than the condition of a write would
          case CHECK -> writable.matches(name) || readable.matches(name);
          case SCAN -> !read.within(name).isEmpty();
          case MARK -> true;
          case UNKNOWN -> false;
        };
    Verb verb = use == Use.WRITE || use == Use.UNKNOWN ? Verb.WRITE : Verb.READ;
    return granted ? null : new Denial(verb, keyspace, key);
  }

  /** The coordinator checks each command of a script against its {@link #allowed} keys. */
  @Override
  public @Nullable Denial at(Step.Script script) {
    ScriptCommand.Kind kind = ScriptCommand.kindOf(script);
    if (kind == ScriptCommand.Kind.MANAGES) {
      if (user.grants().commands().areStated()) {
        return null; // as in Redis, an explicit permission for the command is enough
      }
      Denial denial = at(ALL, Use.WRITE);
      return denial != null ? denial : at(ALL, Use.READ);
    }
    boolean readsOnly = kind == ScriptCommand.Kind.RUNS_READ_ONLY;
    boolean needsAnyKey = (readsOnly || write.isEmpty()) && !user.grants().areRedisRules();
    Denial denial = needsAnyKey ? at(ALL, Use.SCAN) : null;
    for (int i = 0; denial == null && i < script.keys().size(); i++) {
      denial = at(script.keys().get(i), readsOnly ? Use.READ : Use.CHECK);
    }
    return denial;
  }
}
