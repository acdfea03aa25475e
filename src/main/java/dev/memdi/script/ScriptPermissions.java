package dev.memdi.script;

import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Prefixes;
import dev.memdi.access.ScriptTerms;
import dev.memdi.access.ScriptTermsCodec;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.command.registry.KeyUses;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a script may do: the keys, channels and commands of its user, in each database alike.
 *
 * @param lacksReplicas whether {@code min-replicas-to-write} forbids all writes
 */
public record ScriptPermissions(ScriptTerms terms, boolean lacksReplicas) {
  public static final ScriptPermissions ALL =
      new ScriptPermissions(ScriptTermsCodec.decode(Step.Script.Allowed.ALL), false);

  static ScriptPermissions of(Step.Script script) {
    Step.Script.Allowed allowed = script.allowed();
    return allowed.isAll() && !script.lacksReplicas()
        ? ALL
        : new ScriptPermissions(ScriptTermsCodec.decode(allowed), script.lacksReplicas());
  }

  /** A key or a channel that the script may not use in this way. */
  record Denial(Verb verb, Bytes name) {}

  Prefixes read() {
    return terms.read();
  }

  Prefixes write() {
    return terms.write();
  }

  CommandPermissions commands() {
    return terms.commands();
  }

  Optional<Denial> refuse(CommandCall call) {
    return read().isAll() && write().isAll()
        ? Optional.empty()
        : Optional.ofNullable(KeyUses.find(call, this::denial));
  }

  private @Nullable Denial denial(Key key, KeyUses.Use use) {
    Verb verb = use == KeyUses.Use.WRITE ? Verb.WRITE : Verb.READ;
    Bytes name = Database.name(key);
    return use.isPrefix() && !read().covers(name)
        ? new Denial(verb, name)
        : refuse(verb, name).orElse(null);
  }

  Optional<Denial> refuse(Verb verb, Bytes name) {
    return terms.names(verb).contains(name)
        ? Optional.empty()
        : Optional.of(new Denial(verb, name));
  }

  /** The keys that {@code FLUSHDB} deletes. */
  List<Bytes> changeable() {
    return read().flushable(write()).inOrder();
  }
}
