package dev.memdi.routing.guard;

import dev.memdi.access.Grants;
import dev.memdi.access.PrefixMatcher;
import dev.memdi.access.Prefixes;
import dev.memdi.access.ScriptTerms;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The keys of one keyspace that a user may read and write, in each database alike. */
record KeyRights(
    User user,
    String keyspace,
    Prefixes read,
    Prefixes write,
    PrefixMatcher readable,
    PrefixMatcher writable,
    Step.Script.Allowed allowed) {
  static KeyRights of(User user, String keyspace, boolean auditsWrites) {
    Grants grants = user.grants();
    Prefixes read = grants.keys(Verb.READ, keyspace);
    Prefixes write = grants.keys(Verb.WRITE, keyspace);
    var allowed =
        new Step.Script.Allowed(
            read.inOrder(),
            write.inOrder(),
            grants.channels(Verb.PUBLISH).inOrder(),
            ScriptTerms.text(grants, auditsWrites));
    return new KeyRights(
        user, keyspace, read, write, new PrefixMatcher(read), new PrefixMatcher(write), allowed);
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
   * Returns the denial of an operation; empty if the user may execute it. A write that returns a
   * value, such as an increment, needs the right to read too. Scans and counts are narrowed
   * instead, and denied only if no key remains.
   */
  Optional<Denial> refuse(Operation operation) {
    return switch (operation) {
      case Operation.Get get -> reading(get.key());
      case Operation.GetVersions get -> reading(get.key());
      case Operation.Contains contains -> reading(contains.key());
      case Operation.GetMany many -> firstOf(many.keys(), this::reading);
      case Operation.UnchangedSince read -> firstOf(read.keys(), this::reading);
      case Operation.Scan scan -> listing(new Key(scan.prefix()));
      case Operation.Names names -> listing(new Key(names.prefix()));
      case Operation.Elements elements -> reading(elements.key());
      case Operation.Call(CommandCall call) -> calling(call);
      case Operation.ReadEach each -> firstOf(each.reads(), this::refuse);
      case Operation.Count count -> listing(new Key(count.prefix()));
      case Operation.Change change -> changing(change);
      case Operation.SetMany many -> firstOf(many.sets(), this::changing);
      case Operation.Exec exec -> refuse(exec.steps());
      case Operation.Coordination _, SetRun _, Operation.Fetch _ ->
          denied(Verb.WRITE, new Key(Bytes.EMPTY));
      case Operation.Batch batch ->
          firstOf(batch.checks(), this::checking)
              .or(() -> firstOf(batch.changes(), this::changing));
      case Operation.Steps steps ->
          firstOf(steps.checks(), this::checking).or(() -> refuse(steps.steps()));
    };
  }

  /**
   * The reads that together find the keys that the user may read, in place of one that lists or
   * counts keys; none for other operations.
   */
  List<Operation> narrow(Operation operation) {
    return switch (operation) {
      case Operation.Scan(Bytes prefix, var after, int limit) ->
          each(prefix, part -> new Operation.Scan(part, after, limit));
      case Operation.Names(Bytes prefix, var after, int limit) ->
          each(prefix, part -> new Operation.Names(part, after, limit));
      case Operation.Count(Bytes prefix) -> each(prefix, Operation.Count::new);
      default -> List.of();
    };
  }

  private List<Operation> each(Bytes prefix, Function<Bytes, Operation> read) {
    Key start = new Key(prefix);
    if (Database.of(start) == Database.SCRIPTS) {
      return List.of(); // the user may read all keys, or none of these
    }
    return read().within(Database.name(start)).inOrder().stream()
        .map(name -> read.apply(Database.key(Database.of(start), name).bytes()))
        .toList();
  }

  Optional<Denial> refuse(List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      Optional<Denial> denial = refuse(steps.get(i));
      if (denial.isPresent()) {
        return denial;
      }
    }
    return Optional.empty();
  }

  private Optional<Denial> refuse(Step step) {
    return switch (step) {
      case Step.Look look -> reading(look.key());
      case Step.Peek peek -> reading(peek.key());
      case Step.Inspect inspect -> refuse(inspect.read());
      case Step.Alter alter -> altering(alter);
      case Step.Call(CommandCall call, _) -> calling(call);
      case Step.Script script -> running(script);
      case Step.OnStrings strings -> refuse(strings.step());
      case Step.AsOf timed -> refuse(timed.step());
      case Step.Make make -> changing(make.change());
      case Step.Together together -> refuse(together.batch());
      case Step.Retime retime -> writing(retime.key());
      case Step.Splice splice -> writing(splice.key());
      case Step.AddDecimal add -> writing(add.key()).or(() -> reading(add.key()));
      case Step.Copy copy ->
          reading(copy.from())
              .or(() -> copy.move() ? writing(copy.from()) : Optional.empty())
              .or(() -> writing(copy.to()));
    };
  }

  private Optional<Denial> calling(CommandCall call) {
    return DataCommands.firstDenial(call, this::reading, this::writing);
  }

  /** The coordinator checks each command of a script against its {@link #allowed} keys. */
  private Optional<Denial> running(Step.Script script) {
    Key all = new Key(Bytes.EMPTY);
    return switch (ScriptCommand.kindOf(script)) {
      case MANAGES -> // as in Redis, a stated right to such a command is enough
          user.grants().commands().areStated()
              ? Optional.empty()
              : writing(all).or(() -> reading(all));
      case RUNS_READ_ONLY -> listing(all).or(() -> firstOf(script.keys(), this::reading));
      case RUNS, OPEN ->
          (write.isEmpty() ? listing(all) : Optional.<Denial>empty())
              .or(() -> firstOf(script.keys(), key -> writing(key).flatMap(_ -> reading(key))));
    };
  }

  /** An edit that returns a value needs the right to read too. */
  private Optional<Denial> altering(Step.Alter alter) {
    return switch (alter.edit()) {
      case ElementEdit.Put _, ElementEdit.Remove _, ElementEdit.Retime _, ElementEdit.Restore _ ->
          writing(alter.key());
      case ElementEdit.Take _, ElementEdit.Increase _, ElementEdit.IncreaseDecimal _ ->
          writing(alter.key()).or(() -> reading(alter.key()));
    };
  }

  private Optional<Denial> changing(Operation.Change change) {
    Key key = change.key();
    return switch (change) {
      case Operation.Set set -> writing(key).or(() -> comparing(key, set.condition()));
      case Operation.Delete delete -> writing(key).or(() -> comparing(key, delete.condition()));
      case Operation.Increment _, Operation.Append _ -> writing(key).or(() -> reading(key));
    };
  }

  /** A condition on the value would let the user guess it. */
  private Optional<Denial> comparing(Key key, Condition condition) {
    return condition instanceof Condition.Holds ? reading(key) : Optional.empty();
  }

  /** A check of a writable key reveals no more than the condition of a write would. */
  private Optional<Denial> checking(Operation.Check check) {
    if (check.key().bytes().isEmpty() && check.condition() instanceof Condition.Always) {
      return Optional.empty(); // only marks a transaction that names no key
    }
    return check.condition() instanceof Condition.Holds
            || !writable.matches(Database.name(check.key()))
        ? reading(check.key())
        : Optional.empty();
  }

  private Optional<Denial> listing(Key prefix) {
    return read.within(Database.name(prefix)).isEmpty()
        ? denied(Verb.READ, prefix)
        : Optional.empty();
  }

  private Optional<Denial> reading(Key key) {
    return readable.matches(Database.name(key)) ? Optional.empty() : denied(Verb.READ, key);
  }

  private Optional<Denial> writing(Key key) {
    return writable.matches(Database.name(key)) ? Optional.empty() : denied(Verb.WRITE, key);
  }

  private Optional<Denial> denied(Verb verb, Key key) {
    return Optional.of(new Denial(verb, keyspace, key));
  }

  private static <T> Optional<Denial> firstOf(
      List<? extends T> parts, Function<T, Optional<Denial>> check) {
    for (T part : parts) {
      Optional<Denial> denial = check.apply(part);
      if (denial.isPresent()) {
        return denial;
      }
    }
    return Optional.empty();
  }
}
