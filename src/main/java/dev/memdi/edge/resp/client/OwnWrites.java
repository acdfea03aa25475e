package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.plan.Plan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The last writes of a client with {@code NOLOOP}. A change does not name its client, so it counts
 * as the client's own only if it has the revision of such a write, and no further cause. Used on
 * the connection's thread.
 */
final class OwnWrites {
  record Write(Revision revision, int causes) {
    static final Write UNKNOWN = new Write(Revision.NONE, 0);
  }

  private static final int MAX = 1024;

  private final LinkedHashMap<Bytes, Write> last = new LinkedHashMap<>();

  boolean remove(Bytes name, Write write) {
    return last.remove(name, write);
  }

  /** Notes the writes of a plan. Changes of collections return no revision, so it is read. */
  Plan.Keyed note(Plan.Keyed plan, Client client) {
    List<Step> steps = plan.steps();
    List<Key> keys = steps.stream().flatMap(step -> step.keys().stream()).distinct().toList();
    if (keys.size() != 1
        || !client.router().checks().reads(keys.getFirst())
        || steps.stream()
            .anyMatch(step -> step instanceof Step.Make || step instanceof Step.AsOf)) {
      return new Plan.Keyed(steps, answers -> plan.reply().apply(noted(steps, answers)));
    }
    List<Step> around = new ArrayList<>(steps);
    around.addFirst(new Step.Peek(keys.getFirst()));
    around.addLast(around.getFirst());
    return new Plan.Keyed(
        around,
        answers -> {
          Revision after = revision(answers.result(steps.size() + 1));
          if (!after.equals(revision(answers.result(0)))) {
            add(keys.getFirst(), new Write(after, 1));
          }
          return plan.reply().apply(answers.part(1, steps.size() + 1));
        });
  }

  private StepAnswers noted(List<Step> steps, StepAnswers answers) {
    for (int i = 0; i < steps.size(); i++) {
      if (answers.isDone(i)) {
        noted(steps.get(i), answers.result(i));
      }
    }
    return answers;
  }

  private void noted(Step step, Result result) {
    if (step instanceof Step.AsOf timed) {
      noted(timed.step(), result);
    } else if (step instanceof Step.Together(Operation.Batch batch)
        && result instanceof Result.Many(List<Result> each)) {
      for (int i = 0; i < each.size(); i++) {
        noted(new Step.Make(batch.changes().get(i)), each.get(i));
      }
    } else if (step.keys().size() == 1 && !(result instanceof Result.Found)) {
      boolean withTtl = step instanceof Step.Make(Operation.Set(_, _, Expiry.After _, _));
      add(step.keys().getFirst(), new Write(revision(result), withTtl ? 2 : 1));
    }
  }

  private static Revision revision(Result result) {
    return switch (result) {
      case Result.Found found -> found.revision();
      case Result.Written written -> written.revision();
      case Result.Updated updated -> updated.revision();
      case Result.Deleted deleted when deleted.existed() -> deleted.revision();
      default -> Revision.NONE;
    };
  }

  void add(Key key, Write write) {
    last.putLast(Database.name(key), write);
    if (last.size() > MAX) {
      last.pollFirstEntry();
    }
  }
}
