package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.CommandBatch;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Errors;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.dispatch.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code FLUSHALL} and {@code FLUSHDB}: delete the keys that the user may read and write. */
final class FlushCommand {
  private FlushCommand() {}

  static Plan plan(Call call) {
    boolean plain =
        call.size() == 1
            || (call.size() == 2
                && (call.option(1).equals("SYNC") || call.option(1).equals("ASYNC")));
    if (!plain) {
      throw CommandException.syntax();
    }
    List<Bytes> prefixes = call.client().router().changeable().inOrder();
    if (prefixes.isEmpty()) {
      throw Errors.of(call.client().node().user().denied(Verb.READ, ""));
    }
    return new Plan.Later(whenDone -> flush(call, prefixes, Optional.empty(), whenDone));
  }

  /** Deletes page by page. Keys that are added before the current position in the meantime stay. */
  private static void flush(
      Call call, List<Bytes> prefixes, Optional<Key> after, Consumer<Reply> whenDone) {
    if (prefixes.isEmpty()) {
      whenDone.accept(Reply.OK);
      return;
    }
    List<Bytes> others = prefixes.subList(1, prefixes.size());
    int limit = Math.min(KeyspaceCommands.PAGE, call.backend().settings().limits().scan());
    KeyspaceCommands.ask(
        call,
        KeyspaceCommands.names(call, prefixes.getFirst(), after, limit),
        call.client().router().keyspace().isLeaderless()
            ? Consistency.LOCAL
            : Consistency.LINEARIZABLE,
        whenDone,
        result -> {
          Result.Page page = (Result.Page) result;
          if (page.entries().isEmpty()) {
            flush(call, others, Optional.empty(), whenDone);
            return;
          }
          List<Step> deletes = new ArrayList<>();
          page.entries()
              .forEach(entry -> deletes.add(new Step.Make(Operation.Delete.of(entry.key()))));
          Key last = page.entries().getLast().key();
          CommandBatch batch = new CommandBatch(call.client().router(), call.client().wish());
          int all = batch.add(deletes);
          batch.begin(() -> {
            Optional<Reply> error = error(batch.answers(all));
            if (error.isPresent()) {
              whenDone.accept(error.get());
            } else if (page.more()) {
              flush(call, prefixes, Optional.of(last), whenDone);
            } else {
              flush(call, others, Optional.empty(), whenDone);
            }
          });
        });
  }

  private static Optional<Reply> error(StepAnswers answers) {
    try {
      answers.all();
      return Optional.empty();
    } catch (CommandException e) {
      return Optional.of(Reply.error(e.line()));
    }
  }
}
