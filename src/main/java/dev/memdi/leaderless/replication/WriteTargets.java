package dev.memdi.leaderless.replication;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.List;

/**
 * What a write is to delete or to give another TTL. A later state may be on its way: a client that
 * has just written it at another node means that one.
 */
final class WriteTargets {
  private final List<Key> rows = new ArrayList<>();

  private WriteTargets() {}

  /** Their places in the table, if the client waits for other replicas anyway. */
  static List<Key> of(Request request) {
    if (request.ack() == Ack.ONE) {
      return List.of();
    }
    WriteTargets targets = new WriteTargets();
    switch (request.operation()) {
      case Operation.Delete(Key key, Condition.Always _) -> targets.add(TableKeys.of(key));
      case Operation.Steps all -> all.steps().forEach(targets::add);
      default -> {}
    }
    return targets.rows;
  }

  private void add(Step step) {
    switch (step) {
      case Step.OnStrings(Step inner) -> add(inner);
      case Step.Make(Operation.Delete(Key key, Condition.Always _)) -> add(TableKeys.of(key));
      case Step.Retime retime -> add(TableKeys.of(retime.key()));
      case Step.Alter(Key key, var type, ElementEdit.Remove(List<Bytes> names)) -> {
        add(TableKeys.of(key));
        names.forEach(name -> add(TableKeys.element(key, type, name)));
      }
      case Step.Alter(Key key, var _, ElementEdit.Retime _) -> add(TableKeys.of(key));
      default -> {}
    }
  }

  private void add(Key row) {
    rows.add(row);
  }
}
