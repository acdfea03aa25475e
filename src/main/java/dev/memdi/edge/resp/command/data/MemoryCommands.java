package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.read;

import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Footprint;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** {@code MEMORY}: the memory use of keys. */
public final class MemoryCommands {
  private MemoryCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("memory"),
        read("memory|usage", -3, MemoryCommands::usage).keys(KeySpec.SECOND),
        help("memory"));
  }

  private static Plan usage(Call call) {
    for (int at = 3; at < call.size(); at += 2) {
      boolean samples = call.option(at).equals("SAMPLES") && at + 1 < call.size();
      if (!samples || call.integer(at + 1) < 0) {
        throw CommandException.syntax();
      }
    }
    Key key = call.key(2);
    List<Step> steps = new ArrayList<>();
    steps.add(new Step.Look(key));
    if (call.client().router().allowsCollections()) {
      for (CollectionType type : CollectionType.values()) {
        if (!type.needsCommands() || call.client().leadersHave(ClusterView.Node.COMMANDS)) {
          steps.add(new Step.Inspect(new Operation.Elements(key, type, new ElementQuery.Memory())));
        }
      }
    }
    return new Plan.Keyed(steps, answers -> usage(key, answers));
  }

  /** The key holds a value or one of the collections; the other steps were refused. */
  private static Reply usage(Key key, StepAnswers answers) {
    for (int step = 1; step < answers.size(); step++) {
      if (answers.isOfWrongType(0) && !answers.isOfWrongType(step)) {
        return Reply.integer(
            Footprint.of(key.bytes().length(), Footprint.COLLECTION, false)
                + answers.counted(step));
      }
    }
    return answers.result(0) instanceof Result.Found found
        ? Reply.integer(
            Footprint.of(key.bytes().length(), found.value().length(), found.ttl().isPresent()))
        : Reply.NULL;
  }
}
