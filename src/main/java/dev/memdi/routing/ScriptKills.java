package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends {@code SCRIPT KILL} and {@code FUNCTION KILL} to all nodes directly. A request to a
 * coordinator would wait for the script that it should end.
 */
record ScriptKills(Peers peers, String keyspace) {
  static boolean isKill(Operation operation) {
    return operation instanceof Operation.Exec(Operation.Steps all, _)
        && all.checks().isEmpty()
        && all.steps().size() == 1
        && all.steps().getFirst() instanceof Step.Script script
        && script.words().size() == 2
        && ScriptCommand.of(script.words())
            .filter(it -> it == ScriptCommand.SCRIPT_KILL || it == ScriptCommand.FUNCTION_KILL)
            .isPresent();
  }

  void kill(Consumer<Outcome> whenDone) {
    var note = new PeerNote(PeerNote.Topic.SCRIPTS, 0, 0, Bytes.utf8(keyspace));
    boolean killedHere = !peers.askSelf(note).isEmpty();
    peers.ask(
        note,
        others -> {
          Result result =
              killedHere || others.values().stream().anyMatch(answer -> !answer.isEmpty())
                  ? new Result.Replied(ReplyValue.OK)
                  : new Result.Failed(Refusal.Invalid.ofCommand(ScriptCommand.NOT_BUSY));
          whenDone.accept(
              new Outcome.Done(
                  new Result.Many(List.of(result)), new Assurance.Acknowledged(Ack.QUORUM)));
        });
  }
}
