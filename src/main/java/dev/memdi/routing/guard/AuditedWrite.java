package dev.memdi.routing.guard;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.ScriptAudit;
import dev.memdi.access.Verb;
import dev.memdi.api.Database;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.ScriptCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes the keys and the outcome of a write to the audit log, before the client gets its answer. A
 * change of scripts or functions, and a script's denials and flushes, are written even if the log
 * includes no writes.
 */
record AuditedWrite(
    Operation.Write write,
    String keyspace,
    Caller caller,
    AuditLog audit,
    Consumer<Outcome> whenDone)
    implements Consumer<Outcome> {

  @Override
  public void accept(Outcome outcome) {
    if (Allowance.excess(outcome) != null) {
      whenDone.accept(outcome); // the edge retries its commands
      return;
    }
    Outcome answer = outcome;
    switch (write) {
      case Operation.Change _, Operation.SetMany _, Operation.Batch _ ->
          KeyUses.find(write, recorder(ending(outcome)));
      case Operation.Steps steps -> answer = record(steps, outcome);
      case Operation.Exec exec -> answer = record(exec.steps(), outcome);
      case Operation.Coordination _, SetRun _ -> {}
    }
    whenDone.accept(answer);
  }

  /** Returns the outcome without the reports of its scripts. */
  private Outcome record(Operation.Steps steps, Outcome outcome) {
    List<Result> results =
        outcome instanceof Outcome.Done(Result.Many(List<Result> all), _)
            ? new ArrayList<>(all)
            : new ArrayList<>();
    boolean hadReport = false;
    for (int i = 0; i < steps.steps().size(); i++) {
      Step step = steps.steps().get(i);
      Optional<Result> bare =
          step instanceof Step.Script script && i < results.size()
              ? recordReport(script, results.get(i))
              : Optional.empty();
      if (bare.isPresent()) {
        results.set(i, bare.get());
        hadReport = true;
      } else if (step instanceof Step.Script script
          && ScriptCommand.kindOf(script) == ScriptCommand.Kind.MANAGES) {
        String command = ScriptCommand.of(script.words()).map(ScriptCommand::word).orElse("script");
        audit.record(caller, command, keyspace, ending(outcome, i));
      } else if (step instanceof Step.Script script && ScriptCommand.flushOf(script).isPresent()) {
        String command = ScriptCommand.flushOf(script).get();
        String database = Integer.toString(script.database());
        audit.record(
            caller,
            command,
            ScriptAudit.targetOfFlush(command, keyspace, database),
            ending(outcome, i));
      } else if (step instanceof Step.Script script
          && script.words().size() > 1
          && IndexCommand.of(script.words()).isPresent()) {
        IndexCommand command = IndexCommand.of(script.words()).get();
        String name = command == IndexCommand.RESTORE ? "" : "/" + script.words().get(1);
        audit.record(caller, command.publicWord(), keyspace + name, ending(outcome, i));
      } else if (audit.includesWrites()) {
        KeyUses.find(step, recorder(ending(outcome, i)));
      }
    }
    return hadReport && outcome instanceof Outcome.Done done
        ? new Outcome.Done(new Result.Many(results), done.assurance())
        : outcome;
  }

  private Optional<Result> recordReport(Step.Script script, Result result) {
    return script.reportsReads() && result instanceof Result.Many(List<Result> parts)
        ? ScriptAudit.record(parts.getFirst(), keyspace, caller, audit)
            .map(reply ->
                new Result.Many(Stream.concat(Stream.of(reply), parts.stream().skip(1)).toList()))
        : ScriptAudit.record(result, keyspace, caller, audit);
  }

  private KeyUses.Finder<Void> recorder(AuditLog.Outcome ending) {
    return (key, use) -> {
      if (use == KeyUses.Use.WRITE) {
        audit.record(caller, Verb.WRITE.word(), keyspace + "/" + Database.name(key).utf8(), ending);
      }
      return null;
    };
  }

  private static AuditLog.Outcome ending(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _ -> AuditLog.Outcome.DONE;
      case Outcome.Refused _ -> AuditLog.Outcome.FAILED;
      case Outcome.Unknown _ -> AuditLog.Outcome.UNKNOWN;
    };
  }

  /** How one of several steps ended. */
  private static AuditLog.Outcome ending(Outcome outcome, int step) {
    boolean failed =
        outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)
            && results.get(step) instanceof Result.Failed;
    return failed ? AuditLog.Outcome.FAILED : ending(outcome);
  }
}
